// Runs the completion scripts in bash and fish, with a coxctl that answers as if there were a server.
#include "cli/completion.h"

#include <array>
#include <cstdio>
#include <memory>
#include <catch2/catch.hpp>

namespace coxswain::cli {
namespace {

constexpr const char* kServer = R"(
coxctl() {
  case "$*" in
    api-resources) printf 'NAME KIND\npods Pod\nnodes Node\n' ;;
    "get pods -o name") printf 'pod/web\npod/db\n' ;;
    "get pods -n other -o name") printf 'pod/far\n' ;;
    "get namespaces -o name") printf 'namespace/default\n' ;;
    "get namespaces --context=prod -o name") printf 'namespace/shop\n' ;;
    "get pods --context prod -o name") printf 'pod/live\n' ;;
    "config get-contexts -o name") printf 'prod\narn:aws:cluster/eks\nann@lab\n' ;;
    "config get-users") printf 'NAME\nann\n' ;;
    "get events -o name") printf 'event/%s\n' '$(echo${IFS}1)' '`echo${IFS}2`' '$HOME' '{3,4}' '5;6' --all web.17f ;;
  esac
}
)";

// Returns the completions for the last of `words`, separated by spaces.
std::string offered(const std::string& shell, const std::string& words) {
  std::string run = completion_script(shell, all_commands());
  if (shell == "bash") {
    run += kServer + ("cd tests/fuzz\nCOMP_WORDS=(" + words) +
           ")\nCOMP_CWORD=$((${#COMP_WORDS[@]} - 1))\n_coxctl_complete\necho \"${COMPREPLY[*]}\"\n";
  } else {
    ::setenv("COXCTL_SERVER", kServer, 1);
    run +=
        "function coxctl; bash -c \"$COXCTL_SERVER\"'coxctl \"$@\"' bash $argv; end\ncd tests/fuzz\n"
        "echo (complete -C \"" +
        words.substr(0, words.find('\'')) + "\" | string replace -r '/?\\t.*|/$' '')";
  }
  ::setenv("COXCTL_COMPLETION", run.c_str(), 1);
  const std::string command = (shell == "fish" ? "fish --no-config" : shell) + " -c \"$COXCTL_COMPLETION\"";
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> pipe(::popen(command.c_str(), "r"), &::pclose);
  REQUIRE(pipe != nullptr);
  std::string out;
  std::array<char, 4096> piece{};
  while (std::fgets(piece.data(), piece.size(), pipe.get()) != nullptr) out += piece.data();
  return out.substr(0, out.find('\n'));
}

}  // namespace

TEST_CASE("the shell completes commands, flags and argument values") {
  struct Case {
    const char* words;
    const char* offered;
  };
  const Case cases[] = {
      {"coxctl de", "debug delete describe"},
      {"coxctl store member re", "remove replace"},
      {"coxctl explain --r", "--recursive"},
      {"coxctl delete --no", "--now --no-wait"},
      {"coxctl get ''", "pods nodes"},
      {"coxctl get pods ''", "web db"},
      {"coxctl -n other get pods ''", "far"},
      // Users choose object names, so names that bash would execute are not offered.
      {"coxctl get events ''", "web.17f"},
      {"coxctl get -n ''", "default"},
      {"coxctl explain pods ''", ""},
      {"coxctl logs ''", "web db"},
      {"coxctl logs -f w", "web"},  // for `logs`, -f is --follow and takes no file
      {"coxctl apply -f corp", "corpus"},
      {"coxctl store snapshot verify corp", "corpus"},
      {"coxctl store member force-alone --data-dir corp", "corpus"},
      {"coxctl get --kubeconfig corp", "corpus"},
      {"coxctl completion ''", "bash zsh fish"},
      {"coxctl version ''", ""},
      {"coxctl --context pro", "prod"},
      {"coxctl --context prod get pods ''", "live"},
      {"coxctl config use-context ''", "prod arn:aws:cluster/eks ann@lab"},
      {"coxctl config delete-user ''", "ann"},
      {"coxctl use prod/", "prod/shop"},
      {"coxctl help auth wh", "whoami"},
      {"coxctl cluster logs sch", "scheduler"},
      {"coxctl cluster-info ''", "dump"},
  };
  for (const Case& c : cases) {
    INFO(c.words);
    CHECK(offered("bash", c.words) == c.offered);
    CHECK(offered("fish", c.words) == c.offered);
  }
  // bash splits words at these characters.
  CHECK(offered("bash", "coxctl use arn : a") == "aws:cluster/eks");
  CHECK(offered("bash", "coxctl --context = prod get pods ''") == "live");
}

}  // namespace coxswain::cli
