// The `authorizer` library. Each function sets an attribute of an authorization check, and check() runs it.
#include "libs/api/cel/cel.h"
#include "libs/api/cel/functions.h"
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"

namespace coxswain::api::cel {
namespace {

struct Access : OpaqueBase {
  const Authorizer* authorizer;
  AccessQuestion question;
};

struct Decision : OpaqueBase {
  bool allowed;
  std::string_view reason, error;
};

Value with(Machine& machine, Arguments a, std::string_view AccessQuestion::*part, std::string_view type) {
  Access access = a[0].as<Access>();
  access.question.*part = a[1].text();
  return machine.opaque(opaque_type(type), access);
}

template <std::string_view AccessQuestion::*kPart>
Value narrow(Machine& machine, Arguments a) {
  return with(machine, a, kPart, "resource_check");
}

Value path(Machine& machine, Arguments a) {
  machine.scan(a[1].size);
  return trim(a[1].text()).empty() ? fixed_error("path must not be empty")
                                   : with(machine, a, &AccessQuestion::path, "path_check");
}

Value resource(Machine& machine, Arguments a) {
  machine.scan(a[1].size);
  return trim(a[1].text()).empty() ? fixed_error("resource must not be empty")
                                   : narrow<&AccessQuestion::resource>(machine, a);
}

Value service_account(Machine& machine, Arguments a) {
  machine.work(a[1].size + a[2].size);
  if (!check_dns1123_subdomain(a[2].text()).empty()) return fixed_error("Invalid service account name");
  if (!check_dns1123_label(a[1].text()).empty()) return fixed_error("Invalid service account namespace");
  Access access = a[0].as<Access>();
  access.question.account_namespace = a[1].text();
  access.question.account_name = a[2].text();
  return machine.opaque(authorizer_type(), access);
}

Value check(Machine& machine, Arguments a) {
  Access access = a[0].as<Access>();
  access.question.verb = a[1].text();
  const AccessAnswer answer = (*access.authorizer)(access.question);
  return machine.opaque(
      opaque_type("decision"),
      Decision{{}, answer.allowed, machine.keep(answer.reason), machine.keep(answer.error)});
}

constexpr FunctionDefinition kFunctions[] = {
    {"(authorizer).path(string) path_check", path},
    {"(authorizer).group(string) group_check",
     [](Machine& m, Arguments a) { return with(m, a, &AccessQuestion::group, "group_check"); }},
    {"(authorizer).serviceAccount(string, string) authorizer", service_account},
    {"(group_check).resource(string) resource_check", resource},
    {"(resource_check).subresource(string) resource_check", narrow<&AccessQuestion::subresource>},
    {"(resource_check).namespace(string) resource_check", narrow<&AccessQuestion::namespace_name>},
    {"(resource_check).name(string) resource_check", narrow<&AccessQuestion::name>},
    {"(resource_check).fieldSelector(string) resource_check", narrow<&AccessQuestion::field_selector>,
     Cost::kSelector},
    {"(resource_check).labelSelector(string) resource_check", narrow<&AccessQuestion::label_selector>,
     Cost::kSelector},
    {"($).check(string) decision", check, Cost::kAuthorize, Estimate::kPlain, "path_check resource_check"},
    {"(decision).allowed() bool",
     [](Machine&, Arguments a) { return bool_value(a[0].as<Decision>().allowed); }},
    {"(decision).reason() string",
     [](Machine&, Arguments a) { return text_view(a[0].as<Decision>().reason); }},
    {"(decision).errored() bool",
     [](Machine&, Arguments a) { return bool_value(!a[0].as<Decision>().error.empty()); }},
    {"(decision).error() string", [](Machine&, Arguments a) { return text_view(a[0].as<Decision>().error); }},
};

}  // namespace

Value access_value(Machine& machine, const Input& input, const Type& type) {
  const bool has_question = &type == resource_check_type().get() && input.question != nullptr;
  return machine.opaque(has_question ? resource_check_type() : authorizer_type(),
                        Access{{}, input.authorizer, has_question ? *input.question : AccessQuestion()});
}

std::span<const FunctionDefinition> authorizer_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
