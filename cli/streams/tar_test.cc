#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <catch2/catch.hpp>

#include "cli/streams/tar_files.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli::streams {
namespace {

using Type = TarEntry::Type;

std::string packed(TarEntry entry, const std::string& content = {}) {
  entry.size = content.size();
  return tar_head(entry) + content + tar_padding(content.size());
}

// The target is `in`. `out` is a folder beside it, with a file that must never change.
struct CopyFolders {
  CopyFolders() {
    REQUIRE(::mkdtemp(home.data()) != nullptr);
    REQUIRE(shell("mkdir in out && echo old > out/secret"));
  }
  ~CopyFolders() {
    CHECK(shell("[ \"$(ls -A out) $(cat out/secret) $(stat -c %h out/secret)\" = 'secret old 1' ]"));
    CHECK(remove_tree(home).ok());
  }
  bool shell(const std::string& script) const {
    return std::system(("cd " + home + " && " + script).c_str()) == 0;
  }
  std::string content(const std::string& name) const {
    return read_file(home + "/" + name).value_or("missing");
  }

  // Returns the error, or "".
  std::string unpack(const std::string& archive, const std::string& target = "in",
                     const std::string& root = "a") {
    TarReader reader;
    TarUnpacker unpacker(root, home + "/" + target, [this](const std::string&) { ++warnings; });
    const Result<void> fed = reader.feed(archive, unpacker);
    return fed.ok() ? "" : fed.error().message;
  }

  std::string home = "/tmp/coxswain-cp-XXXXXX";
  int warnings = 0;
};

TEST_CASE("a hostile archive creates nothing but plain files inside of the target") {
  CopyFolders f;
  const std::vector<TarEntry> skipped = {
      {.name = "a/../out/secret"},
      {.name = "../out/new"},
      {.name = "a/b/../../../out/new"},
      {.name = f.home + "/out/secret"},
      {.name = "another"},
      {.name = "ab/c"},
      {.type = Type::kSymbolicLink, .name = "a/link", .link = "../out"},
      {.type = Type::kHardLink, .name = "a/hard", .link = "a/../out/secret"},
      {.type = Type::kHardLink, .name = "a/hard", .link = "a/mine"},
      {.type = Type::kOther, .name = "a/fifo"}};
  REQUIRE(f.shell("touch in/mine && ln -s in a"));
  std::string archive;
  for (const TarEntry& entry : skipped) archive += packed(entry);
  archive += packed({.name = "a/link/secret", .mode = 06755}, "new");
  CHECK(f.unpack(archive, "a") == "");
  CHECK(f.warnings == static_cast<int>(skipped.size()));
  CHECK(
      f.shell("[ \"$(find . -path './in/*' -printf '%p %y\\n' | sort | xargs)\" = './in/link d "
              "./in/link/secret f ./in/mine f' ]"));
  CHECK(f.shell("[ -x in/link/secret ] && [ -z \"$(find in -type f -perm /7000)\" ]"));
}

TEST_CASE("links and setuid files that the target has already are not written through") {
  CopyFolders f;
  REQUIRE(
      f.shell("ln -s ../out in/folder && ln -s ../out/secret in/soft && ln out/secret in/hard && "
              "touch in/setuid && chmod 4755 in/setuid && ln -s in a"));
  CHECK_THAT(f.unpack(packed({.name = "a/folder/secret"}, "new"), "a"), Catch::Contains("follows no links"));
  for (const std::string name : {"soft", "hard", "setuid"}) {
    CHECK(f.unpack(packed({.name = "a/" + name}, "new"), "a") == "");
    CHECK(f.content("in/" + name) == "new");
  }
  CHECK(f.shell("[ ! -u in/setuid ]"));
}

TEST_CASE("a single file goes to the named path or into the named folder, and only if it is complete") {
  CopyFolders f;
  const std::string archive = packed({.name = "a"}, "content");
  for (const auto& [target, path] : {std::pair("in", "in/a"), {"in/x/y", "in/x/y"}, {"in/z/", "in/z/a"}}) {
    CHECK(f.unpack(archive, target) == "");
    CHECK(f.content(path) == "content");
  }
  CHECK(f.unpack(archive.substr(0, kTarBlockBytes + 3), "in/cut") == "");
  CHECK(f.content("in/cut") == "missing");
}

TEST_CASE("a folder that arrives in place of a file leaves the user's other files alone") {
  CopyFolders f;
  const std::string folder = packed({.name = "a/secret"}, "new");
  for (const std::string& archive : {folder, packed({.type = Type::kFolder, .name = "a/sub"})}) {
    for (const char* target : {"out", "out/", "out/."})
      CHECK_THAT(f.unpack(archive, target), Catch::Contains("end the source with /"));
  }
  CHECK(f.unpack(folder, "in") == "");  // it is empty
  CHECK_THAT(f.unpack(packed({.name = "a"}) + folder, "in"), Catch::Contains("end the source with /"));
  CHECK(f.unpack(packed({.name = "in/b"}), "in/", "in") == "");
  CHECK(f.unpack(packed({.name = "./secret"}, "newer"), "in", ".") == "");
  CHECK(f.content("in/secret") == "newer");
}

TEST_CASE("a damaged archive is an error") {
  CopyFolders f;
  std::string changed = packed({.name = "a"});
  changed[0] = 'b';
  CHECK_THAT(f.unpack(changed), Catch::Contains("invalid header"));
  CHECK_THAT(f.unpack(tar_head({.type = Type{'L'}, .size = 1ull << 40})), Catch::Contains("too large"));
  CHECK_THAT(f.unpack(packed({.type = Type{'x'}}, "99 path=a\n")), Catch::Contains("is invalid"));
  CHECK_THAT(f.unpack(packed({.name = "a/" + std::string(5000, 'n')})), Catch::Contains("too long"));
}

TEST_CASE("the program tar reads our archives, and we read all its formats") {
  CopyFolders f;
  const std::string deep = std::string(90, 'd') + "/" + std::string(60, 'n');
  REQUIRE(f.shell("mkdir -p a/empty a/" + deep.substr(0, 90) + " && seq 100000 > a/" + deep +
                  " && touch a/zero && ln a/zero a/hard"));
  for (const std::string format : {"gnu", "ustar", "pax"}) {
    INFO(format);
    REQUIRE(f.shell("tar cf archive --format=" + format + " a"));
    CHECK(f.unpack(f.content("archive"), format) == "");
    CHECK(f.shell("diff -r a " + format));
  }
  REQUIRE(f.shell("ln -s " + deep + " a/link"));
  TarPacker packer(f.home + "/a", "b", nullptr);
  std::string archive;
  for (std::string piece; !(piece = *packer.next()).empty();) archive += piece;
  REQUIRE(write_file_atomic(f.home + "/archive", archive, 0600, Durability::kRemade).ok());
  CHECK(f.shell("tar xf archive && diff -r --no-dereference a b"));
}

}  // namespace
}  // namespace coxswain::cli::streams
