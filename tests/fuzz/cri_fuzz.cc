// Reads hostile bytes as the answers of a CRI runtime, and as the log of a container. A log has the same text
// whether it is read at once or byte by byte.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/base/check.h"
#include "services/kubelet/core/kept_logs.h"
#include "services/kubelet/runtime/cri/answers.h"
#include "services/kubelet/runtime/cri/log_files.h"
#include "services/kubelet/runtime/cri/own_limits.h"
#include "services/kubelet/runtime/docker/docker_logs.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::kubelet::cri;  // NOLINT
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const Reader answer(bytes);
  COX_CHECK(read_sandbox_list(answer).size() <= size && read_container_list(answer).size() <= size);
  read_sandbox_status(answer);
  read_container_status(answer);
  read_image_status(answer);
  read_settings(answer);
  read_snapshotter(answer);
  (void)read_stream_url(std::string(bytes));
  read_layers(answer);
  read_upper_layer(answer);
  read_command_status(bytes);
  const std::string text = grow(bytes);
  group_folder(text, "abc", "pids");
  const coxswain::kubelet::LogOptions options{.timestamps = size % 2 == 0, .since_unix_s = size % 3 == 0};
  COX_CHECK(coxswain::kubelet::select_lines(text, -1, INT64_MIN, true) == text);
  COX_CHECK(coxswain::kubelet::select_lines(coxswain::kubelet::end_of_log(text), 2, 1, false).size() <=
            text.size());
  using coxswain::kubelet::LogRecords;
  for (const auto parse : {parse_log_record, coxswain::kubelet::parse_docker_log_record}) {
    LogRecords slow(parse, options);
    std::string read;
    for (const char& byte : text) read += slow.feed({&byte, 1});
    COX_CHECK(read == LogRecords(parse, options).feed(text) && read.size() <= text.size());
  }
  return 0;
}
