// For tests: runs controllers against a real API server, with a store in memory and without sockets.
//
//   TestCluster cluster;
//   cluster.api.json("POST", "/api/v1/namespaces/default/pods", 201, body);
//   cluster.run("pod_gc");  // the controller's file name
//   CHECK(eventually([&] { return ...; }));
//
// Each controller has a test, so this header includes little: the implementation is in test_cluster.cc.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <catch2/catch.hpp>

#include "libs/common/json/json.h"

namespace coxswain::controllers {

// Waits for up to a minute.
bool eventually(const std::function<bool()>& holds);

class TestCluster {
  class Parts;
  const std::unique_ptr<Parts> parts_;

 public:
  TestCluster();
  ~TestCluster();

  void set_node_grace_ms(std::int64_t ms);  // call it before run()
  void run(std::string_view controller);
  void stop();                         // waits until the controllers have finished what they are doing
  std::size_t answered_bytes() const;  // the response bytes sent to controllers, excluding watches
  // Counts the controllers' requests whose "METHOD TARGET" contains `text`, excluding watches.
  std::size_t requests(std::string_view text) const;
  // Blocks requests and watch events whose target contains `text`, until release().
  void hold(std::string text);
  bool is_holding() const;  // whether a request or a watch event is blocked now
  void release();
  static constexpr std::string_view kAll = "*";

  class Answer {
   public:
    Answer(int status, std::string body) : status_(status), body_(std::move(body)) {}
    int status() const { return status_; }
    const std::string& body() const { return body_; }

   private:
    const int status_;
    const std::string body_;
  };
  struct Api {
    std::unique_ptr<const Answer> send(const std::string& method, const std::string& target,
                                       const std::string& body = {},
                                       const std::string& type = "application/json");
    // Fails the test when the answer has another status.
    json::Value json(const std::string& method, const std::string& target, int status,
                     const std::string& body = {}, const std::string& type = "application/json");
    Parts& parts;
  };
  Api api;
};

}  // namespace coxswain::controllers
