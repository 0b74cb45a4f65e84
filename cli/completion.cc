#include "cli/completion.h"

#include <algorithm>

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
    case Offer::kContexts:
      return "CONTEXTS";
    case Offer::kClusters:
      return "CLUSTERS";
    case Offer::kUsers:
      return "USERS";
    case Offer::kPlaces:
      return "PLACES";
    case Offer::kCommands:
      return "COMMANDS";
    case Offer::kDaemons:
      return "api-server scheduler controller-manager cloud-controller-manager kubelet kube-proxy "
             "coxswain-dns coxswain-ingress dockerd supervisor";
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
    for (const char* name : {"--namespace", "--context", "--kubeconfig"})
      if (std::ranges::count(out.flags, name) == 0) out.flags.emplace_back(name);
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

std::string cases(Branch branch, const std::string& path, const Command& command_above) {
  std::vector<std::string> names;
  std::string below;
  for (const Command& command : command_above.commands) {
    names.push_back(command.name);
    const std::string full = path.empty() ? command.name : path + " " + command.name;
    below += cases(branch, full, command);
  }
  if (!command_above.run) return branch(path, {{"commands", join(names, " ")}}) + below;
  const Following next = following(command_above);
  return branch(path, {{"commands", join(names, " ")},
                       {"flags", join(next.flags, " ")},
                       {"file_flags", join(next.file_flags, " ")},
                       {"offer", next.offer}}) +
         below;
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
_coxctl_harmless() { grep -x '[A-Za-z0-9][A-Za-z0-9._:@/-]*'; }
_coxctl_ask() { coxctl "$@" 2>/dev/null </dev/null; }
_coxctl_names() {  # the names of the objects of a kind
  _coxctl_ask get "$@" -o name | sed 's|.*/||' | _coxctl_harmless
}
_coxctl_entries() { _coxctl_ask config "$@" "${where[@]}" | grep -vx NAME | _coxctl_harmless; }
_coxctl_join() {  # bash splits words at : @ and =. This joins the first two again, and drops the third.
  local word glue=""
  for word in "${COMP_WORDS[@]:0:$((COMP_CWORD + 1))}"; do
    case "$glue$word" in
      =) ;;
      : | @ | +*) line[${#line[@]} - 1]+=$word ;;
      *) line+=("$word") ;;
    esac
    case "$word" in : | @) glue=+ ;; *) glue="" ;; esac
  done
  [ "$word" != = ] || line+=("")
}
_coxctl_offer() {  # replaces a placeholder in $offer by words
  case "$offer" in
    PODS) offer=$(_coxctl_names pods "${where[@]}") ;;
    NAMESPACES) offer=$(_coxctl_names namespaces "${where[@]}") ;;
    CONTEXTS) offer=$(_coxctl_entries get-contexts -o name) ;;
    CLUSTERS) offer=$(_coxctl_entries get-clusters) ;;
    USERS) offer=$(_coxctl_entries get-users) ;;
    COMMANDS) _coxctl_words "${words[*]}" && offer="" ;;
    PLACES)
      offer=$(_coxctl_entries get-contexts -o name)
      case "$cur" in *[!A-Za-z0-9._:@/-]*) ;; */*) for next in $(_coxctl_names namespaces "${where[@]}" --context="${cur%/*}"); do offer+=" ${cur%/*}/$next"; done ;; esac
      ;;
    KINDS | OBJECTS)
      if [ ${#words[@]} = 0 ]; then
        offer=$(_coxctl_ask api-resources "${where[@]}" | awk 'NR > 1 { print $1 }' | _coxctl_harmless)
      elif [ "$offer" = OBJECTS ]; then
        offer=$(_coxctl_names "${words[0]}" "${where[@]}")
      else
        offer=""
      fi
      ;;
  esac
}
_coxctl_complete() {
  local command="" commands flags file_flags offer i next line=() where=() words=()
  _coxctl_join
  local cur=${line[${#line[@]} - 1]} last=${line[${#line[@]} - 2]}
  COMPREPLY=()
  for ((i = 1; i < ${#line[@]} - 1; i++)); do
    next="${command:+$command }${line[i]}"
    case "${line[i]}" in
      -n | --namespace | --context | --kubeconfig | --user | --as | -s | --server)
        [ $((i + 2)) -ge ${#line[@]} ] || where+=("${line[i]}" "${line[i + 1]/#\~/$HOME}")
        i=$((i + 1))
        ;;
      --namespace=* | --context=* | --kubeconfig=*) where+=("${line[i]}") ;;
      -*) ;;
      *) if [ ${#words[@]} = 0 ] && _coxctl_words "$next"; then command=$next; else words+=("${line[i]}"); fi ;;
    esac
  done
  _coxctl_words "$command"
  [ ${#words[@]} = 0 ] || commands=""
  case "$last" in
    -n | --namespace) offer=NAMESPACES commands="" ;;
    --context) offer=CONTEXTS commands="" ;;
    --cluster) offer=CLUSTERS commands="" ;;
    --user) offer=USERS commands="" ;;
    -*) case " $file_flags " in *" $last "*) offer=FILES commands="" ;; esac ;;
  esac
  case "$cur" in -*) offer=$flags commands="" ;; esac
  if [ "$offer" = FILES ]; then
    COMPREPLY=($(compgen -f -- "$cur"))
    return
  fi
  _coxctl_offer
  COMPREPLY=($(compgen -W "$commands $offer" -- "$cur"))
  if [ -z "$ZSH_VERSION" ] && [[ $cur == *:* && $COMP_WORDBREAKS == *:* ]]; then
    COMPREPLY=("${COMPREPLY[@]#"${cur%:*}:"}")  # bash replaces only the text after the colon
  fi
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
function __coxctl_harmless; grep -x '[A-Za-z0-9][A-Za-z0-9._:@/-]*'; end
function __coxctl_ask; coxctl $argv 2>/dev/null </dev/null; end
function __coxctl_names  # the names of the objects of a kind
  __coxctl_ask get $argv -o name | sed 's|.*/||' | __coxctl_harmless
end
function __coxctl_entries; __coxctl_ask config $argv | grep -vx NAME | __coxctl_harmless; end
function __coxctl_complete
  set -l cur (commandline --current-token --cut-at-cursor)
  set -l typed (commandline --current-process --cut-at-cursor --tokenize)
  set -l commands; set -l flags; set -l file_flags; set -l offer
  set -l path; set -l where; set -l words; set -l last
  for word in $typed[2..]
    if contains -- "$last" -n --namespace --context --kubeconfig --user --as -s --server
      set -a where $last (string replace -r -- '^~' "$HOME" $word)
    else if string match -qr -- '^--(namespace|context|kubeconfig)=' $word
      set -a where $word
    else if string match -q -- '-*' $word
    else if not set -q words[1]; and __coxctl_words $path $word
      set -a path $word
    else
      set -a words $word
    end
    set last $word
  end
  __coxctl_words $path
  if set -q words[1]; set commands; end
  switch "$last"
    case -n --namespace; set offer NAMESPACES
    case --context; set offer CONTEXTS
    case --cluster; set offer CLUSTERS
    case --user; set offer USERS
    case $file_flags; set offer FILES
  end
  if string match -q -- '-*' "$cur"
    string join -- \n $flags
    return
  end
  switch "$offer"
    case FILES; __fish_complete_path "$cur"
    case PODS; __coxctl_names pods $where
    case NAMESPACES; __coxctl_names namespaces $where
    case CONTEXTS; __coxctl_entries get-contexts -o name $where
    case CLUSTERS; __coxctl_entries get-clusters $where
    case USERS; __coxctl_entries get-users $where
    case COMMANDS; __coxctl_words $words; string join -- \n $commands
    case PLACES
      __coxctl_entries get-contexts -o name $where
      set -l parts (string split --right --max 1 -- / "$cur")
      if set -q parts[2]; string join -- \n "$parts[1]/"(__coxctl_names namespaces $where "--context=$parts[1]"); end
    case KINDS OBJECTS
      if not set -q words[1]
        __coxctl_ask api-resources $where | awk 'NR > 1 { print $1 }' | __coxctl_harmless
      else if test "$offer" = OBJECTS
        __coxctl_names $words[1] $where
      end
    case '*'; string join -- \n $commands $offer
  end
end
complete --command coxctl --erase
complete --command coxctl --no-files --keep-order --arguments '(__coxctl_complete)'
)SCRIPT";

}  // namespace

std::string completion_script(std::string_view shell, const std::vector<Command>& commands) {
  const Command program{.commands = commands};
  if (shell == "fish") return kFishBegin + cases(&fish_branch, "", program) + kFishEnd;
  const std::string bash = kBegin + cases(&bash_branch, "", program) + kEnd;
  return shell == "zsh" ? kZshBegin + bash + kZshEnd : bash;
}

}  // namespace coxswain::cli
