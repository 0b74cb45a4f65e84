#include "libs/http/renewing_tls.h"

#include <utility>

#include "libs/common/base/reloaded.h"

namespace coxswain::http {
namespace {

class RenewingContext final : public TlsContext {
 public:
  explicit RenewingContext(std::unique_ptr<Reloaded<TlsContext>> context) : context_(std::move(context)) {}
  std::unique_ptr<Transport> accept(int fd) override { return context_->get()->accept(fd); }

 private:
  const std::unique_ptr<Reloaded<TlsContext>> context_;
};

}  // namespace

Result<std::shared_ptr<TlsContext>> make_renewing_tls_context(const TlsConfig& config, Protocols protocols) {
  COX_ASSIGN_OR_RETURN(
      auto context,
      Reloaded<TlsContext>::open({config.certificate_pem_path, config.key_pem_path, config.client_ca_pem_path,
                                  config.shown_ca_pem_path},
                                 [config, protocols] { return make_tls_context(config, protocols); }));
  return std::shared_ptr<TlsContext>(std::make_shared<RenewingContext>(std::move(context)));
}

}  // namespace coxswain::http
