// tests/parity/templates.sh compares the language with kubectl. These are the errors and the limits.
#include "cli/template/go_template.h"

#include <catch2/catch.hpp>

using namespace coxswain;

namespace {
std::string result_of(const std::string& text) {
  const auto output = cli::eval_go_template(text, *json::parse(R"({"a":"x","l":[1,2],"z":null})"),
                                            {.max_steps = 100'000, .max_bytes = 100'000});
  return output.ok() ? *output : output.error().message;
}
std::string repeated(const std::string& text, int times) {
  std::string out;
  while (times-- > 0) out += text;
  return out;
}
}  // namespace

TEST_CASE("a mistake in a Go template is named, with its line") {
  const std::pair<const char*, const char*> cases[] = {
      {"\n\n{{.a", "output:3: unclosed action"},
      {"a\n{{.a.b}}", "output:2: can't evaluate field b in type string"},
      {"{{.z.b}}", "can't evaluate field b"},
      {"{{.a-b}}", "write: index"},
      {"{{range .l}}", "an {{end}} is missing"},
      {"{{end}}", "unexpected {{end}}"},
      {"{{if 1}}{{$x := 1}}{{end}}{{$x}}", "undefined variable \"$x\""},
      {"{{$x := 1}}{{define \"t\"}}{{$x}}{{end}}", "undefined variable \"$x\""},
      {"{{break}}", "outside {{range}}"},
      {"{{upper .a}}", "function \"upper\" not defined"},
      {"{{len}}", "wrong number of args for len"},
      {"{{.a 1}}", "can't give argument to non-function"},
      {"{{index .l -1}}", "index out of range: -1"},
      {"{{slice .l 2 1}}", "invalid slice index"},
      {"{{range .a}}{{end}}", "can't iterate"},
      {"{{.b | base64decode}}", "expected string"},
      {"{{template \"t\"}}", "template \"t\" not defined"},
      {"{{\"\\q\"}}", "invalid escape"},
      {"{{09}}", "bad number syntax"},
  };
  for (const auto& [text, message] : cases) {
    INFO(text);
    CHECK_THAT(result_of(text), Catch::Contains(message));
  }
}

TEST_CASE("a Go template ends within its limits") {
  const std::pair<std::string, const char*> cases[] = {
      {"{{define \"t\"}}{{template \"t\"}}{{end}}{{template \"t\"}}", "maximum template depth"},
      {"{{" + repeated("(", 100'000), "nested too deeply"},
      {repeated("{{if 1}}", 100'000), "nested too deeply"},
      {"{{range 9000000000000000000}}{{end}}", "too many steps"},
      {"{{range 2000}}" + repeated("x", 100) + "{{end}}", "too much text"},
      {"{{$s := .a}}{{range 100}}{{$s = print $s $s}}{{end}}", "too much text"},
      {"{{printf \"" + repeated("%999999[1]d", 10'000) + "\" 1}}", "too much text"},
  };
  for (const auto& [text, message] : cases) CHECK_THAT(result_of(text), Catch::Contains(message));
}
