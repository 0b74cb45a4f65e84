#include "cli/template/go_template.h"

#include "cli/template/go_format.h"
#include "cli/template/syntax.h"

namespace coxswain::cli {
namespace templates {
namespace {

// About how many bytes a value takes.
std::size_t weight(const json::Value& value) {
  std::size_t sum = value.is_string() ? value.as_string().size() : 0;
  if (value.is_array()) {
    for (const json::Value& item : value.as_array()) sum += sizeof item + weight(item);
  } else if (value.is_object()) {
    for (const json::Member& member : value.as_object())
      sum += sizeof member + member.first.size() + weight(member.second);
  }
  return sum;
}

class Execution {
 public:
  Execution(const Definitions& definitions, const TemplateOptions& options)
      : definitions_(definitions), options_(options) {}

  Result<void> call(const std::string& name, const Ref& dot) {
    const auto found = definitions_.find(name);
    if (found == definitions_.end()) return wrong("template " + go_quoted(name) + " not defined");
    steps_ += found->second.variables;
    std::vector<Ref> outer = std::exchange(variables_, std::vector<Ref>(found->second.variables));
    variables_[0] = dot;
    COX_RETURN_IF_ERROR(run(found->second.body, dot));
    variables_ = std::move(outer);
    return {};
  }

  std::string output;

 private:
  enum class Flow : std::uint8_t { kNext, kBreak, kContinue };

  Error wrong(const std::string& message) const {
    return make_error(ErrorCode::kInvalidArgument,
                      "template: output:" + std::to_string(line_) + ": " + message);
  }
  Result<void> step() {
    if (++steps_ > options_.max_steps)
      return wrong("the template takes too many steps; select fewer objects");
    if (bytes_ > options_.max_bytes) return wrong("the template makes too much text; select fewer objects");
    if (depth_ > kMaxDepth)
      return wrong("exceeded maximum template depth (" + std::to_string(kMaxDepth) + ")");
    return {};
  }
  Result<void> write(std::string_view text) {
    bytes_ += text.size();
    COX_RETURN_IF_ERROR(step());
    output += text;
    return {};
  }

  Result<Ref> field(const Ref& value, const std::string& name) {
    if (value && !value->is_object())
      return wrong("can't evaluate field " + name + " in type " + go_type(*value));
    const json::Value* found = value ? value->find(name) : nullptr;
    if (found == nullptr && !options_.allow_missing_keys)
      return wrong("map has no entry for key " + go_quoted(name));
    return Ref(value, found);
  }

  // `piped` is the result of the previous stage, and the last argument.
  Result<Ref> invoke(const Function& function, std::span<const Term> terms, const Ref* piped,
                     const Ref& dot) {
    const std::size_t count = terms.size() + (piped != nullptr);
    if (count < function.min_arguments || count > function.max_arguments)
      return wrong("wrong number of args for " + std::string(function.name) + ": got " +
                   std::to_string(count));
    std::vector<Ref> arguments;
    for (const Term& term : terms) {
      COX_ASSIGN_OR_RETURN(Ref value, evaluate(term, dot));
      if (function.run == nullptr && is_true(value) == (function.name == "or")) return value;
      if (value && value->is_string()) steps_ += value->as_string().size() / 64;
      arguments.push_back(std::move(value));
    }
    if (piped != nullptr) arguments.push_back(*piped);
    if (function.run == nullptr) return arguments.back();
    COX_RETURN_IF_ERROR(step());
    auto result = function.run({arguments, options_.max_bytes - bytes_});
    if (!result.ok())
      return wrong("error calling " + std::string(function.name) + ": " + result.error().message);
    if (*result && function.name != "index") bytes_ += weight(**result);  // index copies nothing
    COX_RETURN_IF_ERROR(step());
    return result;
  }

  Result<Ref> evaluate(const Term& term, const Ref& dot) {
    steps_ += term.fields.size();
    COX_RETURN_IF_ERROR(step());
    Result<Ref> value = term.kind == Term::Kind::kDot        ? dot
                        : term.kind == Term::Kind::kVariable ? variables_[term.variable]
                                                             : term.constant;
    if (term.kind == Term::Kind::kFunction) value = invoke(*term.function, {}, nullptr, dot);
    if (term.kind == Term::Kind::kParentheses) value = evaluate(*term.inner, dot);
    for (const std::string& name : term.fields)
      if (value.ok()) value = field(*value, name);
    return value;
  }

  Result<Ref> evaluate(const Pipeline& pipeline, const Ref& dot) {
    ++depth_;
    Ref value;
    for (const std::vector<Term>& stage : pipeline.stages) {
      const Ref* piped = &stage == &pipeline.stages[0] ? nullptr : &value;
      if (stage[0].kind == Term::Kind::kFunction && stage[0].fields.empty()) {
        COX_ASSIGN_OR_RETURN(value, invoke(*stage[0].function, std::span(stage).subspan(1), piped, dot));
      } else {
        if (stage.size() > 1 || piped != nullptr) return wrong("can't give argument to non-function");
        COX_ASSIGN_OR_RETURN(value, evaluate(stage[0], dot));
      }
      if (value && value->is_null()) value = nullptr;
    }
    for (const std::size_t variable : pipeline.variables) variables_[variable] = value;
    --depth_;
    return value;
  }

  Result<Flow> loop(const Node& node, const Ref& over, const Ref& dot) {
    const bool counts = over && over->type() == json::Type::kInt;
    if (over && !counts && !over->is_array() && !over->is_object())
      return wrong(std::string("range can't iterate over a value of type ") + go_type(*over));
    if (!is_true(over) || (counts && over->as_int() < 0)) return run(node.otherwise, dot);
    const std::vector<const json::Member*> members = sorted_members(*over);
    steps_ += members.size();
    const std::size_t size = counts             ? over->as_int()
                             : over->is_array() ? over->as_array().size()
                                                : members.size();
    const std::vector<std::size_t>& variables = node.pipeline.variables;
    for (std::size_t i = 0; i < size; ++i) {
      Ref item = counts ? make(i) : Ref(over, over->is_array() ? &over->as_array()[i] : &members[i]->second);
      if (variables.size() == 2)
        variables_[variables[0]] = members.empty() ? make(i) : make(members[i]->first);
      if (!variables.empty()) variables_[variables.back()] = item;
      COX_ASSIGN_OR_RETURN(const Flow flow, run(node.body, item));
      if (flow == Flow::kBreak) break;
    }
    return Flow::kNext;
  }

  Result<Flow> run(const Node& node, const Ref& dot) {
    if (node.kind != Node::Kind::kText) line_ = node.line;
    COX_ASSIGN_OR_RETURN(const Ref value, evaluate(node.pipeline, dot));
    switch (node.kind) {
      case Node::Kind::kText:
        COX_RETURN_IF_ERROR(write(node.text));
        break;
      case Node::Kind::kAction:
        if (node.pipeline.variables.empty())
          COX_RETURN_IF_ERROR(write(value ? go_text(*value) : "<no value>"));
        break;
      case Node::Kind::kTemplate:
        COX_RETURN_IF_ERROR(call(node.text, value));
        break;
      case Node::Kind::kIf:
        return run(is_true(value) ? node.body : node.otherwise, dot);
      case Node::Kind::kWith:
        return is_true(value) ? run(node.body, value) : run(node.otherwise, dot);
      case Node::Kind::kRange:
        return loop(node, value, dot);
      case Node::Kind::kBreak:
        return Flow::kBreak;
      case Node::Kind::kContinue:
        return Flow::kContinue;
    }
    return Flow::kNext;
  }

  Result<Flow> run(const std::vector<Node>& nodes, const Ref& dot) {
    ++depth_;
    COX_RETURN_IF_ERROR(step());
    Flow flow = Flow::kNext;
    for (std::size_t i = 0; i < nodes.size() && flow == Flow::kNext; ++i) {
      COX_ASSIGN_OR_RETURN(flow, run(nodes[i], dot));
    }
    --depth_;
    return flow;
  }

  const Definitions& definitions_;
  const TemplateOptions& options_;
  std::vector<Ref> variables_;
  std::size_t steps_ = 0;
  std::size_t bytes_ = 0;
  std::size_t line_ = 1;
  int depth_ = 0;
};

}  // namespace
}  // namespace templates

Result<void> check_go_template(std::string_view text) {
  COX_RETURN_IF_ERROR(templates::parse(text));
  return {};
}

Result<std::string> eval_go_template(std::string_view text, const json::Value& document,
                                     const TemplateOptions& options) {
  COX_ASSIGN_OR_RETURN(const templates::Definitions definitions, templates::parse(text));
  templates::Execution execution(definitions, options);
  const templates::Ref borrowed(templates::Ref(), &document);
  COX_RETURN_IF_ERROR(execution.call(templates::kMainTemplate, borrowed));
  return std::move(execution.output);
}

}  // namespace coxswain::cli
