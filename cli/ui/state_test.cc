#include "cli/ui/state.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

namespace coxswain::cli::ui {
namespace {

// A user in front of the view, and an edge that answers with the given names.
struct UiUser {
  explicit UiUser(const std::string& kind = "pods", Protection protection = Protection::kNone) {
    enter(state, {.context = "prod", .ns = "shop", .protection = protection}, kind);
    load({"db", "web-10", "web-9"});
  }

  void load(const std::vector<std::string>& names) {
    Table all{.type = state.page().source.word, .namespaced = true, .columns = {{"Name"}}};
    for (const std::string& name : names)
      all.rows.push_back({{all.type, "shop", name, "uid-" + name}, {name}});
    std::vector<const Row*> rows;
    for (const Row& row : all.rows) rows.push_back(&row);
    receive(state, {.table = select_window(all, rows, state.page().window)});
  }

  // Returns the commands and the deletions that the keys have caused.
  std::string type(const std::string& bytes) {
    KeyReader reader;
    std::vector<Key> keys = reader.feed(bytes);
    for (const Key& key : reader.flush()) keys.push_back(key);
    std::string done;
    for (const Key& key : keys) {
      for (const Effect& effect : press(state, key)) {
        if (effect.type == Effect::Type::kPreviewDeletion && has_previews)
          receive_warning(state, effect.subject, "");
        done +=
            effect.type == Effect::Type::kDelete ? "delete " + effect.subject.uid : join(effect.words, " ");
      }
    }
    return done;
  }

  std::string screen() const {
    std::string text;
    for (const Line& line : render(state)) {
      for (const Span& span : line) text += span.text;
      text += "\n";
    }
    return text;
  }

  std::string selected() const { return state.page().row_at(state.page().cursor)->subject.name; }

  State state;
  bool has_previews = true;  // false: the test answers them itself
};

TEST_CASE("ui: a change needs the answer that its context requires") {
  const struct {
    Protection protection;
    std::string keys, done;
  } cases[] = {
      {Protection::kNone, "j\x04y", "delete uid-web-10"},
      {Protection::kNone, "\x04\r", ""},
      {Protection::kNone, "\x04\x1b[200~y\x1b[201~", ""},
      {Protection::kNone, "\x1b[200~ry\x1b[201~", ""},
      {Protection::kNone, "s3\r", "scale deployments.apps/db --namespace=shop --replicas=3"},
      {Protection::kNone, "s-1\r", ""},
      {Protection::kNone, "ry", "rollout restart deployments.apps/db --namespace=shop"},
      {Protection::kConfirm, "\x04y\r", ""},
      {Protection::kConfirm, "\x04prod\r", "delete uid-db"},
      {Protection::kConfirm, "s3\r\r", ""},
      {Protection::kConfirm, "eprod\r", "edit deployments.apps/db --namespace=shop"},
      {Protection::kReadOnly, "\x04yes3\rry", ""},
  };
  for (const auto& c : cases) {
    INFO(c.keys);
    CHECK(UiUser("deployments.apps", c.protection).type(c.keys) == c.done);
  }
}

TEST_CASE("ui: a deletion cannot be confirmed before its warning is on the screen") {
  UiUser user("persistentvolumeclaims");
  user.has_previews = false;
  CHECK(user.type("\x04y").empty());
  const Subject claim = user.state.prompt.value().effect.subject;
  receive_warning(user.state, {.name = "other"}, "");
  CHECK(user.type("y").empty());
  receive_warning(user.state, claim, "Data is lost.");
  CHECK_THAT(user.screen(), Catch::Contains("Data is lost. Delete persistentvolumeclaims shop/db?"));
  CHECK(user.type("y") == "delete uid-db");
  user.type("\x04\x1b");
  receive_warning(user.state, claim, "");
  CHECK(!user.state.prompt);
}

TEST_CASE("ui: a key acts on the object that the user has chosen") {
  UiUser user;
  user.type("j");
  user.load({"api", "cache", "db", "web-10"});
  CHECK(user.selected() == "web-10");
  user.type("\x04");
  user.load({"db"});
  CHECK(user.type("y") == "delete uid-web-10");
  CHECK(user.type("/web\rs").empty());  // the table still shows db
  CHECK_THAT(user.screen(), Catch::Contains("still loading"));
  user.load({"db", "web-9"});
  CHECK_THAT(user.type("s"), Catch::StartsWith("exec -it pods/web-9 --namespace=shop -- sh"));
}

TEST_CASE("ui: tables are sorted, filtered and loaded in windows") {
  UiUser user;
  std::vector<std::string> names;
  for (int i = 1; i <= 1000; ++i) names.push_back("p-" + std::to_string(i));
  user.type("NN");
  user.load(names);
  CHECK(user.selected() == "p-1000");
  CHECK(user.state.page().table->rows.size() < 200);
  user.type("G");
  user.load(names);
  CHECK(user.selected() == "p-1");
  user.type("/P-99 8\r");
  user.load(names);
  CHECK_THAT(user.screen(), Catch::Contains("pods(shop)[1]  /P-99 8") && Catch::Contains(" p-998"));
  user.type("/-l app=web\r");
  CHECK((user.state.page().source.labels == "app=web" && user.state.page().window.words.empty()));
}

TEST_CASE("ui: commands open pages, and each page is loaded") {
  UiUser user;
  user.type(":dp kube-system\r");
  CHECK((user.state.page().source.word == "deployments" && user.state.page().source.ns == "kube-system"));
  user.type("-");
  CHECK((user.state.page().source.word == "pods" && user.state.place.ns == "shop"));
  user.type("2:ctx\r");
  CHECK(user.state.place.ns == "kube-system");
  const Source first = user.state.page().source;
  user.type(":ctx\r");
  CHECK(user.state.page().source != first);
  user.state.kinds = {"configmaps"};
  user.type(":conf\t\r");
  CHECK((user.state.pages.size() == 1 && user.state.page().source.word == "configmaps"));
}

TEST_CASE("ui: a log follows, pauses, filters, and has a bounded size") {
  UiUser user;
  const auto add = [&](int from, int to) {
    Data data;
    for (int i = from; i < to; ++i) data.lines.push_back("line " + std::to_string(i) + ".");
    receive(user.state, std::move(data));
  };
  user.type("l");
  add(0, 20'000);
  CHECK_THAT(user.screen(), Catch::Contains("following") && Catch::Contains("line 19999."));
  user.type("k");
  add(20'000, 20'100);
  CHECK(user.state.page().text.lines.size() == Text::kMostLines);
  CHECK_THAT(user.screen(),
             Catch::Contains("paused") && Catch::Contains("line 19998.") && !Catch::Contains("line 19999."));
  user.type("/LINE 2009\r");
  CHECK(user.state.page().text.rows.size() == 11);
}

TEST_CASE("ui: a search in a text passes its last screen and begins again") {
  UiUser user;
  user.type("y");
  std::vector<std::string> lines(100, "other");
  lines[10] = lines[95] = lines[97] = "wanted";
  receive(user.state, {.lines = lines});
  user.type("/want\r");
  CHECK(user.state.page().top == 10);
  user.type("nn");
  CHECK(user.state.page().top == 80);
  user.type("n");
  CHECK(user.state.page().top == 10);
}

TEST_CASE("ui: the YAML of a Secret hides its values until they are asked for") {
  const json::Value secret =
      *json::parse(R"({"kind": "Secret", "data": {"text": "aGk=", "bytes": "/w=="}, "metadata":
      {"annotations": {"copy": "aGk=", "kubectl.kubernetes.io/last-applied-configuration": "aGk="}}})");
  CHECK_THAT(yaml_of(secret, true, false), Catch::Contains("text: <hidden>") && !Catch::Contains("aGk="));
  CHECK_THAT(yaml_of(secret, true, true),
             Catch::Contains("stringData:\n  text: hi") && Catch::Contains("/w=="));
}

TEST_CASE("ui: a server cannot add a flag to a command") {
  CHECK(command_for({"edit"}, {"--server=https:/", "-x", "evil"}) ==
        std::vector<std::string>{"edit", "_--server=https://evil", "--namespace=-x"});
}

}  // namespace
}  // namespace coxswain::cli::ui
