#include "cli/manual.h"

#include <filesystem>

#include "cli/program.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {
namespace {

int write_manual(const std::string& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) return fail(make_error(ErrorCode::kIo, "cannot create " + folder + ": " + error.message()));
  const Command program = whole_program();
  GlobalOptions unused;
  for (const auto& [name, text] : manual_pages(program_syntax(program, unused))) {
    const Result<void> written = write_file_atomic(folder + "/" + name, text, 0644, Durability::kRemade);
    if (!written.ok()) return fail(written.error());
  }
  return 0;
}

}  // namespace

Command manual_command() {
  auto folder = std::make_shared<std::string>();
  return {
      .name = "manual",
      .summary = "Write the man pages of coxctl into a folder",
      .examples = "Example:\n  coxctl manual ~/.local/share/man/man1",
      .arguments = {{"folder",
                     folder.get(),
                     "The folder, which is created if necessary",
                     {.required = true, .offer = Offer::kFiles}}},
      .run = [folder](const GlobalOptions&) { return write_manual(*folder); },
      .connects = false,
  };
}

}  // namespace coxswain::cli
