#include "libs/api/meta/names.h"

#include <catch2/catch.hpp>

using namespace coxswain::api;

TEST_CASE("names: valid names are accepted and invalid names are refused") {
  struct Case {
    NameErrors (*check)(std::string_view);
    std::string text;
    const char* error;  // the start of the expected error; null if valid
  };
  const Case cases[] = {
      {check_dns1123_label, "a-1", nullptr},
      {check_dns1123_label, "1a", nullptr},
      {check_dns1123_label, "A", "a lowercase RFC 1123 label"},
      {check_dns1123_label, "a.b", "must not contain dots"},
      {check_dns1123_label, "-a", "a lowercase RFC 1123 label"},
      {check_dns1123_label, std::string(64, 'a'), "must be no more than 63 characters"},
      {check_dns1123_subdomain, "a.b-c", nullptr},
      {check_dns1123_subdomain, "a..b", "a lowercase RFC 1123 subdomain"},
      {check_dns1123_subdomain, "", "a lowercase RFC 1123 subdomain"},
      {check_dns1035_label, "1a", "a DNS-1035 label"},
      {check_qualified_name, "example.com/My_Name.1", nullptr},
      {check_qualified_name, "/x", "prefix part must be non-empty"},
      {check_qualified_name, "a/b/c", "a valid label key"},
      {check_qualified_name, "a/", "name part must be non-empty"},
      {check_qualified_name, "a b", "name part must consist"},
      {check_label_value, "", nullptr},
      {check_label_value, "a_b", nullptr},
      {check_label_value, "-a", "a valid label"},
      {check_port_name, "http-1", nullptr},
      {check_port_name, "123", "must contain at least one letter"},
      {check_port_name, "a--b", "must not contain consecutive"},
      {check_config_map_key, "..a", "must not start with '..'"},
      {check_config_map_key, "a/b", "a valid config key"},
      {check_env_var_name, "my.var-1", nullptr},
      {check_env_var_name, "a=b", "a valid environment variable"},
      {check_path_segment, "a:b", nullptr},
      {check_path_segment, "a/b", "may not contain '/'"},
      {check_path_segment, "a\nb", "may not contain control characters"},
      {check_path_segment, "é", nullptr},
      {check_path_segment, "a\xff", "must be UTF-8"},
      {check_ip, "10.0.0.1", nullptr},
      {check_ip, "::1", nullptr},
      {check_ip, "10.0.0", "must be a valid IP address"},
  };
  for (const Case& c : cases) {
    INFO(c.text);
    const NameErrors errors = c.check(c.text);
    if (c.error == nullptr) {
      CHECK(errors.empty());
    } else {
      REQUIRE_FALSE(errors.empty());
      CHECK(errors[0].rfind(c.error, 0) == 0);
    }
  }
  CHECK(check_path_segment(std::string(1024, 'a')).empty());
  CHECK(check_path_segment(std::string(1025, 'a')) == NameErrors{"must be no more than 1024 bytes"});
  CHECK_FALSE(check_ip(std::string_view("10.0.0.1\0", 9)).empty());
  CHECK_FALSE(check_ip(std::string_view("::1\0x", 5)).empty());
}
