#include "services/kubelet/node/pressure.h"

#include <algorithm>
#include <map>

#include "libs/common/base/strings.h"
#include "services/kubelet/core/resources.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kTransitionMs = 300'000;  // upstream's --eviction-pressure-transition-period

Result<Threshold> parse_threshold(const std::string& text) {
  const auto wrong = [&] {
    return make_error(ErrorCode::kInvalidArgument,
                      "\"" + text + "\" is neither an amount like 1Gi nor a percentage like 10%");
  };
  if (text.empty() || text.back() != '%') {
    const auto milli = quantity_milli(text);
    if (!milli || *milli < 0) return wrong();
    return Threshold{*milli / 1000, 0};
  }
  const auto milli = quantity_milli(text.substr(0, text.size() - 1));
  if (!milli || *milli < 0 || *milli > 100'000) return wrong();
  return Threshold{0, static_cast<double>(*milli) / 100'000};
}

}  // namespace

Result<EvictionHard> parse_eviction_hard(const std::string& text) {
  EvictionHard out;
  const std::map<std::string, Threshold*> signals = {{"memory.available", &out.memory},
                                                     {"nodefs.available", &out.disk},
                                                     {"nodefs.inodesFree", &out.disk_files},
                                                     {"imagefs.available", &out.image_disk},
                                                     {"imagefs.inodesFree", &out.image_disk_files},
                                                     {"pid.available", &out.processes}};
  if (trim(text).empty()) return out;
  for (const std::string& part : split(text, ',')) {
    const std::size_t sign = part.find('<');
    const auto signal = signals.find(std::string(trim(part.substr(0, sign))));
    if (sign == std::string::npos || signal == signals.end()) {
      return make_error(ErrorCode::kInvalidArgument,
                        "--eviction-hard: \"" + part +
                            "\" is not SIGNAL<AMOUNT with one of the signals memory.available, "
                            "nodefs.available, nodefs.inodesFree, imagefs.available, imagefs.inodesFree, "
                            "pid.available");
    }
    COX_ASSIGN_OR_RETURN(*signal->second, parse_threshold(std::string(trim(part.substr(sign + 1)))));
  }
  return out;
}

std::vector<Shortage> shortages_of(const EvictionHard& limits, const Machine& machine) {
  using Of = Shortage::Of;
  const DiskSpace &disk = machine.disk, &images = machine.image_disk;
  const bool same = disk.device == images.device;
  const std::int64_t pids = most_processes(machine.capacity);
  std::vector<Shortage> out = {
      {Of::kMemory, limits.memory.of(machine.capacity.memory_bytes), machine.memory_available_bytes},
      {Of::kProcesses, limits.processes.of(pids),
       std::max<std::int64_t>(0, pids - machine.processes_of_pods)},
      {Of::kBytes, limits.disk.of(disk.bytes), disk.free_bytes, true, same},
      {Of::kBytes, limits.image_disk.of(images.bytes), images.free_bytes, same, true}};
  if (disk.files > 0)
    out.push_back({Of::kFiles, limits.disk_files.of(disk.files), disk.free_files, true, same});
  if (images.files > 0)
    out.push_back({Of::kFiles, limits.image_disk_files.of(images.files), images.free_files, same, true});
  std::erase_if(out, [](const Shortage& s) { return s.available >= s.threshold; });
  return out;
}

Pressure pressure_of(const EvictionHard& limits, const Machine& machine) {
  Pressure out;
  for (const Shortage& s : shortages_of(limits, machine))
    (s.is_of_disk() ? out.disk : s.what == Shortage::Of::kMemory ? out.memory : out.processes) = true;
  return out;
}

Pressure LastingPressure::update(const Pressure& seen, std::int64_t now_ms) {
  if (seen.memory) memory_until_ms_ = now_ms + kTransitionMs;
  if (seen.disk) disk_until_ms_ = now_ms + kTransitionMs;
  if (seen.processes) processes_until_ms_ = now_ms + kTransitionMs;
  return {now_ms < memory_until_ms_, now_ms < disk_until_ms_, now_ms < processes_until_ms_};
}

std::map<std::string, std::string> allocatable(const Machine& machine, const EvictionHard& limits,
                                               int max_pods) {
  const auto less = [](std::int64_t whole, const Threshold& kept) {
    return std::max<std::int64_t>(0, whole - kept.of(whole));
  };
  return {{"cpu", std::to_string(machine.capacity.milli_cpu / 1000)},
          {"memory", std::to_string(less(machine.capacity.memory_bytes, limits.memory) / 1024) + "Ki"},
          {"ephemeral-storage", std::to_string(less(machine.disk.bytes, limits.disk))},
          {"pods", std::to_string(max_pods)}};
}

}  // namespace coxswain::kubelet
