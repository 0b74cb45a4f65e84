// Runs the test cases of each kind. KIND.rules has a valid object, changes to it, and the expected results.
//
//   object JSON
//   create | CHANGES | CAUSES             a new object
//   update | CHANGES | CHANGES | CAUSES   changes of the old object, then of the new one
//   status | CHANGES | CHANGES | CAUSES   the same, written through the status subresource
//   default | CHANGES | VALUES            what a new object has when it is stored
//   cells | CHANGES | CELLS               what `kubectl get` prints of an object that is 5 minutes old
//
// A change is POINTER=JSON (RFC 6901). Missing objects are created, and null removes the value. A cause is
// FIELD REASON, without the prefix "FieldValue". If `!text` follows, the message must contain that text. A
// case lists all its causes, so an empty list means that the object is valid. A value is POINTER=JSON. A cell
// is COLUMN=JSON, or +COLUMN=JSON if only `-o wide` shows it. In both, null means absent. Two semicolons
// separate list items. REWRITE=1 in the environment writes the actual results into the files. Review the diff
// before you commit it.
#include <catch2/catch.hpp>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "libs/api/meta/group_version.h"
#include "libs/common/base/strings.h"
#include "libs/registry/admission/test_admission.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/kinds/kinds.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::filesystem::path kFolder = "libs/registry/kinds";
constexpr std::string_view kReason = "FieldValue";  // the common prefix of all reasons

std::vector<std::string> split_on(std::string_view text, std::string_view separator) {
  std::vector<std::string> parts;
  while (true) {
    const std::size_t at = text.find(separator);
    const std::string_view part = trim(text.substr(0, at));
    if (!part.empty()) parts.emplace_back(part);
    if (at == std::string_view::npos) return parts;
    text.remove_prefix(at + separator.size());
  }
}

void assign(json::Value& object, const std::string& pointer, json::Value value) {
  const std::vector<std::string> steps = split(std::string_view(pointer).substr(1), '/');
  json::Value* at = &object;
  for (std::size_t i = 0; i + 1 < steps.size(); ++i) {
    if (at->is_array()) {
      at = &at->as_array().at(static_cast<std::size_t>(*parse_int64(steps[i])));
      continue;
    }
    if (at->find(steps[i]) == nullptr) at->set(steps[i], json::Value::object());
    at = at->find(steps[i]);
  }
  const std::string& last = steps.back();
  if (at->is_array() || last == "-") {
    if (at->is_null()) *at = json::Value::array();
    if (last == "-")
      at->push_back(std::move(value));
    else
      at->as_array().at(static_cast<std::size_t>(*parse_int64(last))) = std::move(value);
  } else if (value.is_null()) {
    at->erase(last);
  } else {
    at->set(last, std::move(value));
  }
}

// Returns null if there is no value at `pointer`.
json::Value value_at(const json::Value& object, const std::string& pointer) {
  const json::Value* at = &object;
  for (const std::string& step : split(std::string_view(pointer).substr(1), '/')) {
    if (at->is_array()) {
      const auto index = static_cast<std::size_t>(*parse_int64(step));
      at = index < at->as_array().size() ? &at->as_array()[index] : nullptr;
    } else {
      at = at->find(step);
    }
    if (at == nullptr) return {};
  }
  return *at;
}

using Named = std::vector<std::pair<std::string, json::Value>>;

// Parses a list of NAME=JSON pairs.
Named read_named(const std::string& text) {
  Named out;
  for (const std::string& one : split_on(text, ";;")) {
    const std::size_t equals = one.find('=');
    REQUIRE(equals != std::string::npos);
    auto value = json::parse(one.substr(equals + 1));
    if (!value.ok()) FAIL(one << ": " << value.error().message);
    out.emplace_back(one.substr(0, equals), std::move(*value));
  }
  return out;
}

void change(json::Value& object, const std::string& changes) {
  for (auto& [pointer, value] : read_named(changes)) assign(object, pointer, std::move(value));
}

std::vector<std::string> columns_of(const std::string& line) {
  std::vector<std::string> columns;
  std::size_t start = 0;
  while (true) {
    const std::size_t at = line.find(" |", start);
    columns.emplace_back(trim(line.substr(start, at == std::string::npos ? at : at - start)));
    if (at == std::string::npos) return columns;
    start = at + 2;
  }
}

// Whether `causes` match the expectation of a case.
bool as_wanted(const std::string& wanted, const Causes& causes) {
  const std::vector<std::string> cases = split_on(wanted, ";;");
  if (cases.size() != causes.size()) return false;
  for (std::size_t i = 0; i < cases.size(); ++i) {
    const std::size_t bang = cases[i].find(" !");
    if (cases[i].substr(0, bang) != causes[i].field + " " + causes[i].reason.substr(kReason.size()))
      return false;
    if (bang != std::string::npos && !causes[i].message.contains(cases[i].substr(bang + 2))) return false;
  }
  return true;
}

std::string text_of(const Causes& causes) {
  std::string text;
  for (const api::StatusCause& cause : causes) {
    text += (text.empty() ? "" : ";; ") + cause.field + " " + cause.reason.substr(kReason.size()) + " !" +
            cause.message;
  }
  return text;
}

struct Subject {
  json::Value good;
  const api::schema::Resource* resource = nullptr;
  const Strategy* strategy = nullptr;
};

Subject read_subject(const std::string& text) {
  Subject subject{json::parse(text).value()};
  const std::string version = subject.good.get_string("apiVersion");
  const auto [group, api_version] = api::split_api_version(version);
  const std::string kind = subject.good.get_string("kind");
  subject.resource = api::schema::find_kind(group, api_version, kind);
  REQUIRE(subject.resource != nullptr);
  subject.strategy = &find_strategy(group, kind, subject.resource->version);
  return subject;
}

// Runs admission, whose changes precede validation. All objects that the plugins look up exist.
void admit(const Subject& subject, const Context& context, const json::Value* old, json::Value& object) {
  const FindObject find = [](std::string_view, std::string_view, std::string_view, const std::string&) {
    return std::optional(json::Value::object());
  };
  (void)run_admission(context, find, {subject.resource->group, subject.resource->plural, "", old}, object);
}

// A good object with these changes and all defaults.
json::Value changed(const Subject& subject, const std::string& changes) {
  json::Value object = subject.good;
  change(object, changes);
  apply_defaults(*subject.resource, *subject.strategy, object);
  return object;
}

// Like changed(), in the form in which a new object is stored.
json::Value created(const Subject& subject, const Context& context, json::Value object) {
  if (subject.strategy->prepare_create != nullptr) subject.strategy->prepare_create(context, object);
  admit(subject, context, nullptr, object);
  return object;
}

Causes causes_of(const Subject& subject, const std::vector<std::string>& columns) {
  const Strategy& strategy = *subject.strategy;
  const ClusterSettings settings;
  Context context;
  context.settings = &settings;
  const json::Value given = changed(subject, columns[1]);
  json::Value object = created(subject, context, given);
  if (const json::Value* status = given.find("status")) {
    // Restore the given status, as if a later write had set it.
    for (const json::Member& member : status->as_object()) object["status"].set(member.first, member.second);
  }
  Causes causes;
  if (columns[0] == "create") {
    REQUIRE(strategy.validate_create != nullptr);
    strategy.validate_create(context, object, causes);
    return causes;
  }
  const json::Value old = object;
  change(object, columns[2]);
  apply_defaults(*subject.resource, strategy, object);
  if (columns[0] == "status") {
    strategy.validate_status_update(context, old, object, causes);
    return causes;
  }
  REQUIRE(columns[0] == "update");
  if (strategy.prepare_update != nullptr) strategy.prepare_update(context, old, object);
  admit(subject, context, &old, object);
  if (strategy.validate_update != nullptr) strategy.validate_update(context, old, object, causes);
  return causes;
}

// Returns the new object's actual values at the pointers in `wanted`.
Named defaults_of(const Subject& subject, const std::string& changes, const Named& wanted) {
  const ClusterSettings settings;
  Context context;
  context.settings = &settings;
  const json::Value given = changed(subject, changes);
  json::Value again = given;
  apply_defaults(*subject.resource, *subject.strategy, again);
  CHECK(again == given);  // every write applies the defaults again, so they must be idempotent
  const json::Value object = created(subject, context, given);
  Named out;
  for (const auto& [pointer, value] : wanted) out.emplace_back(pointer, value_at(object, pointer));
  return out;
}

// Returns the object's actual cells for the columns in `wanted`.
Named cells_of(const Subject& subject, const std::string& changes, const Named& wanted) {
  constexpr std::int64_t kNow = 360'000;
  json::Value object = changed(subject, changes);
  object["metadata"].set("creationTimestamp", "1970-01-01T00:01:00Z");
  const json::Value row = table_row(*subject.resource, *subject.strategy, object, "Metadata", kNow);
  // This fails if Strategy::table_fields lacks a field that the case needs.
  TableRowWriter writer(*subject.resource, *subject.strategy, kNow);
  CHECK(std::string(*writer.row(json::write(object))) == json::write(row));
  const json::Value definitions = table_column_definitions(*subject.resource);
  Named out;
  for (const auto& [name, value] : wanted) {
    out.emplace_back(name, json::Value());
    for (std::size_t i = 0; i < definitions.as_array().size(); ++i) {
      const json::Value& column = definitions.as_array()[i];
      const bool wide = column.get_int("priority") > 0;
      if ((wide ? "+" : "") + column.get_string("name") == name)
        out.back().second = row.find("cells")->as_array().at(i);
    }
  }
  return out;
}

std::string text_of(const Named& values) {
  std::string text;
  for (const auto& [name, value] : values)
    text += (text.empty() ? "" : " ;; ") + name + "=" + json::write(value);
  return text;
}

// Returns the actual result of a case as text, or nullopt if it is the expected one.
std::optional<std::string> difference(const Subject& subject, const std::vector<std::string>& columns) {
  if (columns[0] == "default" || columns[0] == "cells") {
    const Named wanted = read_named(columns.back());
    REQUIRE_FALSE(wanted.empty());
    const Named came = columns[0] == "cells" ? cells_of(subject, columns[1], wanted)
                                             : defaults_of(subject, columns[1], wanted);
    return text_of(came) == text_of(wanted) ? std::nullopt : std::optional(text_of(came));
  }
  const Causes causes = causes_of(subject, columns);
  return as_wanted(columns.back(), causes) ? std::nullopt : std::optional(text_of(causes));
}

// Returns the file's text with the actual results.
std::string check_file(const std::filesystem::path& path) {
  std::ifstream in(path);
  Subject subject;
  std::string rewritten;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("object ")) {
      subject = read_subject(line.substr(7));
    } else if (!trim(line).empty() && line[0] != '#') {
      INFO(path.string() << ": " << line);
      const std::vector<std::string> columns = columns_of(line);
      REQUIRE(columns.size() == (columns[0] == "update" || columns[0] == "status" ? 4 : 3));
      const std::optional<std::string> came = difference(subject, columns);
      INFO("came: " << came.value_or(""));
      CHECK_FALSE(came.has_value());
      if (came) line = line.substr(0, line.rfind(" |") + 2) + " " + *came;
    }
    rewritten += line + "\n";
  }
  return rewritten;
}

}  // namespace

TEST_CASE("the rules of all kinds") {
  std::size_t files = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(kFolder)) {
    if (entry.path().extension() != ".rules") continue;
    const std::string rewritten = check_file(entry.path());
    if (std::getenv("REWRITE") != nullptr) std::ofstream(entry.path()) << rewritten;
    ++files;
  }
  CHECK(files > 10);
}

namespace {

// "PodDisruptionBudget" -> "pod_disruption_budget", "CSIDriver" -> "csi_driver"
std::string file_name_of(std::string_view kind) {
  const auto is_upper = [&](std::size_t i) { return i < kind.size() && kind[i] >= 'A' && kind[i] <= 'Z'; };
  std::string name;
  for (std::size_t i = 0; i < kind.size(); ++i) {
    const bool starts_word =
        i > 0 && is_upper(i) && (!is_upper(i - 1) || (i + 1 < kind.size() && !is_upper(i + 1)));
    if (starts_word) name += '_';
    name += static_cast<char>(is_upper(i) ? kind[i] - 'A' + 'a' : kind[i]);
  }
  return name;
}

}  // namespace

TEST_CASE("a kind that has rules has cases for them") {
  for (const api::schema::Resource& resource : api::schema::tables().resources) {
    if (!resource.served ||
        find_strategy(resource.group, resource.kind, resource.version).validate_create == nullptr) {
      continue;
    }
    const std::string group =
        resource.group.empty() ? "core" : std::string(resource.group.substr(0, resource.group.find('.')));
    const std::string file = file_name_of(resource.kind) + ".rules";
    INFO(group << "/" << file);
    CHECK(std::filesystem::exists(kFolder / group / file));
  }
}
