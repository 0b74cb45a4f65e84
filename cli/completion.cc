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
    default:
      break;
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

using Variables = std::vector<std::pair<std::string, std::string>>;
// Returns the branch of a shell's `case` statement that sets the variables for the command `path`.
using Branch = std::string (*)(const std::string& path, const Variables& variables);

std::string bash_branch(const std::string& path, const Variables& variables) {
  std::string out = "    \"" + path + "\")";
  for (const auto& [name, words] : variables) out += " " + name + "=\"" + words + "\"";
  return out + " ;;\n";
}

std::string fish_branch(const std::string& path, const Variables& variables) {
  std::string out = "    case \"" + path + "\"";
  for (const auto& [name, words] : variables) out += "; set " + name + " " + words;
  return out + "\n";
}

std::string cases(Branch branch, const std::string& path, const std::vector<Command>& commands) {
  std::vector<std::string> names;
  std::string below;
  for (const Command& command : commands) {
    names.push_back(command.name);
    const std::string full = path.empty() ? command.name : path + " " + command.name;
    if (!command.commands.empty()) {
      below += cases(branch, full, command.commands);
      continue;
    }
    const Following next = following(command);
    below += branch(full, {{"flags", join(next.flags, " ")},
                           {"file_flags", join(next.file_flags, " ")},
                           {"offer", next.offer}});
  }
  return branch(path, {{"commands", join(names, " ")}}) + below;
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
_coxctl_complete() {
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
complete -F _coxctl_complete coxctl
)SCRIPT";

// zsh runs the script of bash through its own compatibility layer. If the script is installed as the file
// _coxctl, zsh runs it at the first Tab, so it must also complete that word.
constexpr const char* kZshBegin = "#compdef coxctl\nautoload -U +X bashcompinit && bashcompinit\n";
constexpr const char* kZshEnd =
    "if [ \"$funcstack[1]\" = _coxctl ]; then _bash_complete -F _coxctl_complete; fi\n";

constexpr const char* kFishBegin = R"SCRIPT(# coxctl completion. Use: coxctl completion fish | source
function __coxctl_words --no-scope-shadowing  # sets what may follow the command; fails if there is no such command
  set commands; set flags --help; set file_flags --kubeconfig; set offer
  switch "$argv"
)SCRIPT";

constexpr const char* kFishEnd = R"SCRIPT(    case '*'; return 1
  end
  return 0
end
# What comes from the server is text of users: a name like --all would become a flag.
function __coxctl_harmless; grep -x '[A-Za-z0-9][A-Za-z0-9._:-]*'; end
function __coxctl_names  # the names of the objects of a kind
  coxctl get $argv -o name 2>/dev/null | sed 's|.*/||' | __coxctl_harmless
end
function __coxctl_complete
  set -l cur (commandline --current-token --cut-at-cursor)
  set -l typed (commandline --current-process --cut-at-cursor --tokenize)
  set -l commands; set -l flags; set -l file_flags; set -l offer
  set -l path; set -l ns; set -l words; set -l last
  for word in $typed[2..]
    if contains -- "$last" -n --namespace
      set ns -n $word
    else if string match -q -- '-*' $word
    else if not set -q words[1]; and __coxctl_words $path $word
      set -a path $word
    else
      set -a words $word
    end
    set last $word
  end
  __coxctl_words $path
  if string match -q -- '-*' "$cur"
    string join -- \n $flags
  else if contains -- "$last" -n --namespace
    __coxctl_names namespaces
  else if contains -- "$last" $file_flags; or test "$offer" = FILES
    __fish_complete_path "$cur"
  else if test "$offer" = PODS
    __coxctl_names pods $ns
  else if not contains -- "$offer" KINDS OBJECTS
    string join -- \n $commands $offer
  else if not set -q words[1]
    coxctl api-resources 2>/dev/null | awk 'NR > 1 { print $1 }' | __coxctl_harmless
  else if test "$offer" = OBJECTS
    __coxctl_names $words[1] $ns
  end
end
complete --command coxctl --erase
complete --command coxctl --no-files --keep-order --arguments '(__coxctl_complete)'
)SCRIPT";

}  // namespace

std::string completion_script(std::string_view shell, const std::vector<Command>& commands) {
  if (shell == "fish") return kFishBegin + cases(&fish_branch, "", commands) + kFishEnd;
  const std::string bash = kBegin + cases(&bash_branch, "", commands) + kEnd;
  return shell == "zsh" ? kZshBegin + bash + kZshEnd : bash;
}

}  // namespace coxswain::cli
