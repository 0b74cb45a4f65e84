#include "cli/manual.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

// The sections that only the program's own page has.
constexpr const char* kGeneralSections = R"ROFF(.SH ENVIRONMENT
.TP
.B KUBECONFIG
The kubeconfig files, separated by colons.
The first file that sets a value wins.
The flag \fB\-\-kubeconfig\fR replaces this variable.
.SH FILES
.TP
.I \(ti/.kube/config
The default kubeconfig: the address of the cluster, and your credentials.
.TP
.I /var/lib/coxswain/kubeconfig/admin.conf
The administrator's kubeconfig for a cluster that runs on this machine.
.TP
.I /var/lib/coxswain\-node
The keys, logs and volumes of a node that has joined a cluster.
.SH EXIT STATUS
.TP
.B 0
The command has succeeded.
.TP
.B 1
The command has failed, or the command line is wrong.
.TP
.B other
\fBexec\fR and an attached \fBrun\fR end with the exit code of the process in the container.
)ROFF";

// Returns a line that roff prints as it is. Without the escapes, it would print typographic hyphens and
// quotes, which a shell does not understand.
std::string roff_line(std::string_view text) {
  static const std::map<char, const char*> escapes = {{'\\', "\\e"},  {'-', "\\-"},   {'\'', "\\(aq"},
                                                      {'`', "\\(ga"}, {'~', "\\(ti"}, {'^', "\\(ha"}};
  std::string out = text.starts_with('.') ? "\\&" : "";
  for (const char c : text) out += escapes.contains(c) ? escapes.at(c) : std::string(1, c);
  return out + "\n";
}

std::string roff_entry(const std::string& label, const std::string& text) {
  return ".TP\n.B " + roff_line(label) + roff_line(text);
}

std::string roff_section(const std::string& title, const std::string& body) {
  return body.empty() ? "" : ".SH " + title + "\n" + body;
}

// The text below a command's help has paragraphs of two sorts: "Examples:" with commands, and explanations.
struct Footer {
  std::string examples, explanations;
};

Footer read_footer(const std::string& text) {
  Footer out;
  bool in_examples = false, begins = true;
  for (const std::string& line : split(text, '\n')) {
    if (line.empty()) {
      in_examples = false;
      begins = true;
    } else if (line == "Example:" || line == "Examples:") {
      in_examples = true;
    } else if (in_examples) {
      out.examples += roff_line(line.substr(line.starts_with("  ") ? 2 : 0));
    } else {
      out.explanations += (std::exchange(begins, false) ? ".PP\n" : "") + roff_line(line);
    }
  }
  if (!out.examples.empty()) out.examples = ".EX\n" + out.examples + ".EE\n";
  return out;
}

// `above` has the names of the commands above this one, beginning with the program.
std::string manual_page(const flags::Syntax& command, const std::vector<std::string>& above,
                        const std::string& version) {
  std::vector<std::string> path, related;
  for (const std::string& word : above) {
    path.push_back(word);
    related.push_back(join(path, "-"));
  }
  path.push_back(command.name);
  const std::string name = join(path, "-");
  std::string title = name, commands, arguments, options, see_also;
  std::ranges::transform(title, title.begin(), [](unsigned char c) { return std::toupper(c); });
  for (const flags::Syntax& below : command.commands) {
    commands += roff_entry(below.name, below.summary);
    related.push_back(name + "-" + below.name);
  }
  for (const flags::Flag& flag : command.flags)
    (flag.is_positional() ? arguments : options) += roff_entry(label_of(flag), flag.help);
  if (!command.version.empty()) options += roff_entry("--version", "Print the version");
  options += roff_entry("-h, --help", "Print a short help");
  for (const std::string& page : related)
    see_also += ".BR " + roff_line(page + (page == related.back() ? " (1)" : " (1),"));
  const Footer footer = read_footer(command.footer);
  // Flags and paths must not be hyphenated (HY, .nh), and long ones leave wide gaps in justified text (.ad
  // l).
  return ".TH " + roff_line(title + " 1 \"\" \"Coxswain " + version + "\" \"Coxswain Manual\"") +
         ".nr HY 0\n.nh\n.ad l\n" + roff_section("NAME", name + " " + roff_line("- " + command.summary)) +
         roff_section("SYNOPSIS", ".B " + roff_line(join(path, " ")) + roff_line(usage_of(command))) +
         roff_section("DESCRIPTION", roff_line(command.summary + ".") + footer.explanations) +
         roff_section("COMMANDS", commands) + roff_section("OPTIONS", arguments + options) +
         (above.empty() ? kGeneralSections : "") + roff_section("EXAMPLES", footer.examples) +
         roff_section("SEE ALSO", see_also);
}

void add_pages(const flags::Syntax& command, std::vector<std::string> path, const std::string& version,
               std::map<std::string, std::string>& pages) {
  std::string page = manual_page(command, path, version);
  path.push_back(command.name);
  pages[join(path, "-") + ".1"] = std::move(page);
  for (const flags::Syntax& below : command.commands) add_pages(below, path, version, pages);
}

}  // namespace

std::map<std::string, std::string> manual_pages(const flags::Syntax& program) {
  std::map<std::string, std::string> pages;
  add_pages(program, {}, program.version, pages);
  return pages;
}

}  // namespace coxswain::cli
