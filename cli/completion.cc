#include "cli/completion.h"

#include "libs/common/base/strings.h"
#include "libs/common/flags/syntax.h"

namespace coxswain::cli {
namespace {

// The completions for a command. `offer` completes its positional arguments.
struct Following {
  std::vector<std::string> flags;
  std::vector<std::string> file_flags;  // the flags whose value is a file
  std::string offer;
};

// "-l,--selector" gives -l and --selector; "--wait,!--no-wait" gives --wait and --no-wait.
std::vector<std::string> names_of(const Argument& argument) { return flags::Flag{argument.name}.spellings(); }

std::string offer_of(const Rules& rules) {
  switch (rules.offer) {
    case Offer::kNothing:
      return join(rules.one_of, " ");
    case Offer::kFiles:
      return "FILES";
    case Offer::kPods:
      return "PODS";
    case Offer::kKinds:
      return "KINDS";
    case Offer::kObjects:
      return "OBJECTS";
  }
  return {};
}

Following following(const Command& command) {
  Following out;
  for (const Argument& argument : command.arguments) {
    if (!argument.name.starts_with('-')) {
      if (out.offer.empty()) out.offer = offer_of(argument.rules);
      continue;
    }
    for (const std::string& name : names_of(argument)) {
      if (name.starts_with("--")) out.flags.push_back(name);
      if (argument.rules.offer == Offer::kFiles) out.file_flags.push_back(name);
    }
  }
  if (command.all_namespaces) out.flags.emplace_back("--all-namespaces");
  if (command.connects) {
    for (const char* name : {"--namespace", "--context", "--kubeconfig"}) out.flags.emplace_back(name);
    out.file_flags.emplace_back("--kubeconfig");
  }
  out.flags.emplace_back("--help");
  return out;
}

std::string cases(const std::string& path, const std::vector<Command>& commands) {
  std::vector<std::string> names;
  std::string below;
  for (const Command& command : commands) {
    names.push_back(command.name);
    const std::string full = path.empty() ? command.name : path + " " + command.name;
    if (!command.commands.empty()) {
      below += cases(full, command.commands);
      continue;
    }
    const Following next = following(command);
    below += "    \"" + full + "\") flags=\"" + join(next.flags, " ") + "\" file_flags=\"" +
             join(next.file_flags, " ") + "\" offer=\"" + next.offer + "\" ;;\n";
  }
  return "    \"" + path + "\") commands=\"" + join(names, " ") + "\" ;;\n" + below;
}

constexpr const char* kBegin = R"SCRIPT(# coxctl completion. Use: source <(coxctl completion bash)
_coxctl_words() {  # sets what may follow the command $1; fails if there is no such command
  commands="" flags="--help" file_flags="--kubeconfig" offer=""
  case "$1" in
)SCRIPT";

constexpr const char* kEnd = R"SCRIPT(    *) return 1 ;;
  esac
}
# What comes from the server is text of users: `compgen -W` and the command line would run a name like $(reboot).
_coxctl_harmless() { grep -x '[A-Za-z0-9][A-Za-z0-9._:-]*'; }
_coxctl_names() {  # the names of the objects of a kind
  coxctl get "$1" "${ns[@]}" -o name 2>/dev/null | sed 's|.*/||' | _coxctl_harmless
}
_coxctl_kinds() { coxctl api-resources 2>/dev/null | awk 'NR > 1 { print $1 }' | _coxctl_harmless; }
_coxctl() {
  local cur=${COMP_WORDS[COMP_CWORD]} last=${COMP_WORDS[COMP_CWORD - 1]}
  local command="" commands flags file_flags offer i next ns=() words=()
  COMPREPLY=()
  for ((i = 1; i < COMP_CWORD; i++)); do
    next="${command:+$command }${COMP_WORDS[i]}"
    case "${COMP_WORDS[i]}" in
      -n | --namespace) ns=(-n "${COMP_WORDS[i + 1]}") && i=$((i + 1)) ;;
      -*) ;;
      *) if [ ${#words[@]} = 0 ] && _coxctl_words "$next"; then command=$next; else words+=("${COMP_WORDS[i]}"); fi ;;
    esac
  done
  _coxctl_words "$command"
  case "$last" in
    -n | --namespace) ns=() offer=$(_coxctl_names namespaces) commands="" ;;
    -*) case " $file_flags " in *" $last "*) offer=FILES commands="" ;; esac ;;
  esac
  case "$cur" in
    -*)
      COMPREPLY=($(compgen -W "$flags" -- "$cur"))
      return
      ;;
  esac
  case "$offer" in
    FILES)
      COMPREPLY=($(compgen -f -- "$cur"))
      return
      ;;
    PODS) offer=$(_coxctl_names pods) ;;
    KINDS | OBJECTS)
      if [ ${#words[@]} = 0 ]; then
        offer=$(_coxctl_kinds)
      elif [ "$offer" = OBJECTS ]; then
        offer=$(_coxctl_names "${words[0]}")
      else
        offer=""
      fi
      ;;
  esac
  COMPREPLY=($(compgen -W "$commands $offer" -- "$cur"))
}
complete -F _coxctl coxctl
)SCRIPT";

}  // namespace

std::string completion_script(std::string_view shell, const std::vector<Command>& commands) {
  // zsh runs bash completions through its own compatibility layer.
  const std::string zsh = shell == "zsh" ? "autoload -U +X bashcompinit && bashcompinit\n" : "";
  return zsh + kBegin + cases("", commands) + kEnd;
}

}  // namespace coxswain::cli
