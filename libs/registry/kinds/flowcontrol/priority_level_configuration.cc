// PriorityLevelConfigurations.
#include <cmath>

#include "libs/registry/flow/defaults.h"
#include "libs/registry/kinds/flowcontrol/flow_conditions.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kMostQueues = 10'000'000;
constexpr int kMostHashBits = 60;

void set_missing(json::Value& object, const char* member, int value) {
  if (object.find(member) == nullptr) object.set(member, value);
}

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  for (const char* member : {"limited", "exempt"}) {
    json::Value* level = spec.find(member);
    if (level == nullptr || !level->is_object()) continue;
    set_missing(*level, "nominalConcurrencyShares", member == std::string_view("limited") ? 30 : 0);
    set_missing(*level, "lendablePercent", 0);
  }
  json::Value* queuing = spec.find_path({"limited", "limitResponse", "queuing"});
  if (queuing == nullptr || !queuing->is_object()) return;
  const auto positive = [&](const char* member, int value) {
    if (queuing->get_int(member) == 0) queuing->set(member, value);
  };
  positive("handSize", 8);
  positive("queues", 64);
  positive("queueLengthLimit", 50);
}

void validate_shares(const json::Value& level, const std::string& path, FieldErrors& errors) {
  const std::int64_t shares = level.get_int("nominalConcurrencyShares");
  const std::int64_t lendable = level.get_int("lendablePercent");
  if (shares < 0)
    errors.invalid(path + ".nominalConcurrencyShares", shares, "must be a non-negative integer");
  if (lendable < 0 || lendable > 100)
    errors.invalid(path + ".lendablePercent", lendable, "must be between 0 and 100, inclusive");
}

void validate_queues(const json::Value& queuing, const std::string& path, FieldErrors& errors) {
  const std::int64_t queues = queuing.get_int("queues");
  const std::int64_t hand = queuing.get_int("handSize");
  const std::int64_t length = queuing.get_int("queueLengthLimit");
  if (length <= 0) errors.invalid(path + ".queueLengthLimit", length, "must be positive");
  if (queues <= 0)
    errors.invalid(path + ".queues", queues, "must be positive");
  else if (queues > kMostQueues)
    errors.invalid(path + ".queues", queues, "must not be greater than 10000000");
  const std::string at = path + ".handSize";
  if (hand <= 0) return errors.invalid(at, hand, "must be positive");
  if (hand > queues)
    return errors.invalid(at, hand, "should not be greater than queues (" + std::to_string(queues) + ")");
  // Shuffle sharding picks each user's queues from a hash, which must have enough bits for all picks.
  if (std::ceil(std::log2(static_cast<double>(queues)) * static_cast<double>(hand)) <= kMostHashBits) return;
  errors.invalid(at, hand,
                 "required entropy bits of deckSize " + std::to_string(queues) + " and handSize " +
                     std::to_string(hand) + " should not be greater than 60");
}

void validate_response(const json::Value& limited, const std::string& path, FieldErrors& errors) {
  const json::Value* response = object_at(limited, "limitResponse");
  const std::string type = response == nullptr ? std::string() : response->get_string("type");
  const json::Value* queuing = response == nullptr ? nullptr : object_at(*response, "queuing");
  if (type == "Reject") {
    if (queuing != nullptr)
      errors.forbidden(path + ".queuing", "must be nil if limited.limitResponse.type is not Limited");
  } else if (type != "Queue") {
    errors.not_supported(path + ".type", type, {"Queue", "Reject"});
  } else if (queuing == nullptr) {
    errors.required(path + ".queuing", "must not be empty if limited.limitResponse.type is Limited");
  } else {
    validate_queues(*queuing, path + ".queuing", errors);
  }
}

void validate_limited(const json::Value& limited, FieldErrors& errors) {
  const std::string path = "spec.limited";
  validate_shares(limited, path, errors);
  validate_response(limited, path + ".limitResponse", errors);
  const std::int64_t borrowing = limited.get_int("borrowingLimitPercent");
  if (borrowing < 0) {
    errors.invalid(path + ".borrowingLimitPercent", borrowing,
                   "if specified, must be a non-negative integer");
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  if (changes_mandatory_spec(object, default_priority_levels))
    errors.invalid(
        "spec", spec,
        "spec of '" + object.get_string_path({"metadata", "name"}) + "' must equal the fixed value");
  const std::string type = spec.get_string("type");
  const json::Value* limited = object_at(spec, "limited");
  const json::Value* exempt = object_at(spec, "exempt");
  if ((object.get_string_path({"metadata", "name"}) == "exempt") != (type == "Exempt"))
    errors.invalid("spec.type", type, "must be 'Exempt' if and only if `name` is 'exempt'");
  if (type == "Exempt") {
    if (limited != nullptr) errors.forbidden("spec.limited", "must be nil if the type is not Limited");
    if (exempt != nullptr) validate_shares(*exempt, "spec.exempt", errors);
  } else if (type == "Limited") {
    if (exempt != nullptr) errors.forbidden("spec.exempt", "must be nil if the type is Limited");
    if (limited == nullptr)
      errors.required("spec.limited", "must not be empty when type is Limited");
    else
      validate_limited(*limited, errors);
  } else {
    errors.not_supported("spec.type", type, {"Exempt", "Limited"});
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  struct Row {
    std::string_view column;
    const char* member;
  };
  constexpr Row kRows[] = {
      {"Queues", "queues"}, {"HandSize", "handSize"}, {"QueueLengthLimit", "queueLengthLimit"}};
  const json::Value& spec = spec_of(object);
  if (column == "Type") return spec.get_string("type");
  const json::Value* limited = object_at(spec, "limited");
  if (column == "NominalConcurrencyShares")
    return limited == nullptr ? json::Value("<none>")
                              : json::Value(limited->get_int("nominalConcurrencyShares"));
  const json::Value* queuing = spec.find_path({"limited", "limitResponse", "queuing"});
  for (const Row& row : kRows) {
    if (column == row.column)
      return queuing == nullptr ? json::Value("<none>") : json::Value(queuing->get_int(row.member));
  }
  return nullptr;
}

}  // namespace

Kind flowcontrol_priority_level_configuration() {
  return {"flowcontrol.apiserver.k8s.io",
          "PriorityLevelConfiguration",
          {.status_keeps_metadata = true,
           .has_generation = true,
           .default_object = default_object,
           .prepare_create = clear_status,
           .validate_create = validate<rules>,
           .system_objects = default_priority_levels,
           .validate_status_update = validate_flow_conditions,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
