#include "libs/registry/test_cluster.h"

namespace coxswain::registry {

Cluster::Cluster() : Cluster(Options()) {}

Cluster::Cluster(Options options) : store(store::open_memory_store().value()) { restart(std::move(options)); }

Cluster::~Cluster() = default;

void Cluster::restart(Options options) {
  registry.reset();
  options.authenticate = false;
  registry = std::make_unique<Registry>(*store, std::move(options));
  REQUIRE(registry->bootstrap().ok());
}

std::shared_ptr<LocalExchange> Cluster::send(const std::string& method, const std::string& target,
                                             const std::string& body, const std::string& type,
                                             http::Headers extra) {
  http::Request request = make_request(method, target, body, type);
  for (http::Header& header : extra) request.headers.push_back(std::move(header));
  auto exchange = std::make_shared<LocalExchange>(std::move(request));
  registry->handle(exchange);
  REQUIRE(exchange->wait_done());
  return exchange;
}

json::Value Cluster::json(const std::string& method, const std::string& target, int code,
                          const std::string& body, const std::string& type) {
  const std::shared_ptr<LocalExchange> exchange = send(method, target, body, type);
  INFO(method << " " << target << " -> " << exchange->status() << " " << exchange->body());
  REQUIRE(exchange->status() == code);
  Result<coxswain::json::Value> value = coxswain::json::parse(exchange->body());
  REQUIRE(value.ok());
  return *std::move(value);
}

}  // namespace coxswain::registry
