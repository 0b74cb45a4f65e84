#include "services/kubelet/core/env_file.h"

#include <catch2/catch.hpp>

namespace coxswain::kubelet {

TEST_CASE("an env file has the syntax of Kubernetes") {
  const std::pair<const char*, const char*> rows[] = {{"", ""},
                                                      {"A='1'", "1"},
                                                      {"# c\n\n  B='2' # c\r\nA='$x\\'\nA='3'", "$x\\"},
                                                      {"B='\nA=1\n'\nA='a\nb'", "a\nb"},
                                                      {"A= '1'", ""},
                                                      {"AA='1'", ""},
                                                      {"A=1", "line 1"},
                                                      {"\nA ='1'", "line 2"},
                                                      {"A='1", "line 1"},
                                                      {"A='1'x", "line 1"},
                                                      {"B\nA='1'", "line 1"},
                                                      {"='1'", "line 1"},
                                                      {"A=", "line 1"}};
  for (const auto& [text, wanted] : rows) {
    INFO(text);
    const auto found = find_in_env_file(text, "A");
    CHECK((found.ok() ? std::string(*found) : found.error().message.substr(0, 6)) == wanted);
  }
}

}  // namespace coxswain::kubelet
