#include "services/kubelet/runtime/host/user_files.h"

#include <catch2/catch.hpp>

#include <unistd.h>

#include <cstdlib>
#include <filesystem>

TEST_CASE("the check of an image's /etc/passwd and /etc/group follows links") {
  struct Row {
    const char* script;  // creates $F in the folder etc
    bool harmless;
  };
  const auto root = std::filesystem::temp_directory_path() / ("coxswain-users-" + std::to_string(::getpid()));
  const std::string name = GENERATE("passwd", "group");
  for (const Row& row : {
           Row{"true", true},
           Row{"truncate -s 256K $F", true},
           Row{"truncate -s 262145 $F", false},
           Row{"mkfifo $F", false},
           Row{"touch ../users; ln -s /users $F", true},
           Row{"ln -s /tmp/made/later $F", true},
           Row{"mkfifo ../fifo; ln -s /fifo $F", false},
           Row{"mkfifo ../fifo; ln -s ../../../fifo $F", false},
           Row{"mkfifo ../fifo; ln -s /missing/../fifo $F", false},
           Row{"cd ..; mv etc other; ln -s other etc; mkfifo other/$F", false},
           Row{"touch ../users; ln -s ../users $F", true},
           Row{"mkdir -p ../a/b; ln -s /a/b d; mkfifo evil; ln -s d/../evil $F", false},
           Row{"cd ..; rmdir etc; mkdir -p a/b; ln -s l etc; ln -s a/b l; mkfifo evil; "
               "ln -s ../evil a/b/$F",
               false},
           Row{"cd ..; mv etc other; ln -s /other etc; touch other/$F", true},
           Row{"cd ..; mkdir usr; touch usr/f; ln -s /usr l; ln -s l m; ln -s /m/f etc/$F", false},
           Row{"touch mtab; ln -s mtab $F", false},
           Row{"ln -s /dev/zero $F", false},
           Row{"ln -s $F $F", false},
       }) {
    INFO(name << ": " << row.script);
    std::filesystem::create_directories(root / "etc");
    REQUIRE(std::system(("cd '" + root.string() + "/etc' || exit; F=" + name + "; " + row.script).c_str()) ==
            0);
    CHECK(coxswain::kubelet::check_user_files(root).ok() == row.harmless);
    std::filesystem::remove_all(root);
  }
}
