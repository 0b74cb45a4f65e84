#include "cli/manual.h"

#include <catch2/catch.hpp>

namespace coxswain::cli {

TEST_CASE("each command has a man page, in which no text becomes a request of roff") {
  std::string file;
  flags::Syntax program{.name = "tool", .summary = "Does things", .version = "v1"};
  program.commands.push_back({.name = "save",
                              .summary = "Save it",
                              .footer = "Example:\n  tool save 'a' \\\n    --fast\n\n.so is\nnot read.",
                              .flags = {{"file", &file, "The file", true}}});
  const auto pages = manual_pages(program);
  REQUIRE(pages.size() == 2);
  CHECK(pages.at("tool-save.1") == R"(.TH TOOL\-SAVE 1 "" "Coxswain v1" "Coxswain Manual"
.nr HY 0
.nh
.ad l
.SH NAME
tool-save \- Save it
.SH SYNOPSIS
.B tool save
[FLAGS] file
.SH DESCRIPTION
Save it.
.PP
\&.so is
not read.
.SH OPTIONS
.TP
.B file (required)
The file
.TP
.B \-h, \-\-help
Print a short help
.SH EXAMPLES
.EX
tool save \(aqa\(aq \e
  \-\-fast
.EE
.SH SEE ALSO
.BR tool (1)
)");
  for (const char* part :
       {".SH COMMANDS", ".SH ENVIRONMENT", ".SH FILES", ".SH EXIT STATUS", "tool\\-save (1)"})
    CHECK_THAT(pages.at("tool.1"), Catch::Contains(part));
}

}  // namespace coxswain::cli
