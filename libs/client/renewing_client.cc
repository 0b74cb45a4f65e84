#include "libs/client/renewing_client.h"

#include <chrono>
#include <utility>

#include "libs/common/base/reloaded.h"

namespace coxswain::client {
namespace {

class RenewingClient final : public http::AsyncClient {
 public:
  explicit RenewingClient(std::unique_ptr<Reloaded<http::AsyncClient>> client) : client_(std::move(client)) {}

  Result<http::ClientResponse> send(const http::ClientRequest& request, std::stop_token stop) override {
    const std::shared_ptr<http::AsyncClient> client = client_->get();
    return client->send(request, std::move(stop));
  }
  Result<http::ClientResponse> stream(const http::ClientRequest& request, OnHeaders on_headers,
                                      OnData on_data, std::stop_token stop) override {
    const std::shared_ptr<http::AsyncClient> client = client_->get();
    return client->stream(request, std::move(on_headers), std::move(on_data), std::move(stop));
  }
  void begin(http::CallLoop& loop, http::ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    const std::shared_ptr<http::AsyncClient> client = client_->get();
    client->begin(
        loop, std::move(request), std::move(on_data),
        [&loop, client, on_done = std::move(on_done)](Result<http::ClientResponse> outcome) {
          on_done(std::move(outcome));
          // After a renewal this may be the last reference to the old client, which must outlive this
          // callback.
          loop.post([client] {});
        },
        std::move(stop));
  }

 private:
  const std::unique_ptr<Reloaded<http::AsyncClient>> client_;
};

}  // namespace

Result<std::shared_ptr<http::AsyncClient>> make_renewing_client(const std::string& kubeconfig_path,
                                                                MakeClient make) {
  COX_ASSIGN_OR_RETURN(auto client, Reloaded<http::AsyncClient>::open({kubeconfig_path}, std::move(make),
                                                                      std::chrono::hours(24)));
  return std::shared_ptr<http::AsyncClient>(std::make_shared<RenewingClient>(std::move(client)));
}

}  // namespace coxswain::client
