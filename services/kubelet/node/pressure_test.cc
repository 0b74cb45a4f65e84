#include "services/kubelet/node/pressure.h"

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("a node is short of disk below the limits of --eviction-hard") {
  const EvictionHard usual = parse_eviction_hard(kDefaultEvictionHard).value();
  Machine machine;
  machine.capacity.memory_bytes = std::int64_t{8} << 30;
  machine.memory_available_bytes = std::int64_t{1} << 30;
  machine.disk = machine.image_disk = {1000, 150, 1000, 50};
  CHECK_FALSE(pressure_of(usual, machine).disk);
  CHECK_FALSE(pressure_of(usual, machine).memory);
  SECTION("memory") {
    machine.memory_available_bytes = (100 << 20) - 1;
    CHECK(pressure_of(usual, machine).memory);
    CHECK_FALSE(pressure_of(usual, machine).disk);
  }
  SECTION("PIDs") {
    machine.capacity.processes = 40'000;  // the pods may have 30,000
    machine.processes_of_pods = 27'000;
    CHECK_FALSE(pressure_of(usual, machine).processes);
    ++machine.processes_of_pods;
    CHECK(LastingPressure().update(pressure_of(usual, machine), 0).processes);
    CHECK_FALSE(pressure_of(usual, machine).disk);
    machine.processes_of_pods = 30'012;  // the kernel lets processes enter a full cgroup
    CHECK_FALSE(pressure_of(parse_eviction_hard("").value(), machine).processes);
  }
  SECTION("the disk of images") {
    machine.image_disk.free_bytes = 149;
    CHECK(pressure_of(usual, machine).disk);
  }
  SECTION("the disk of volumes") {
    machine.disk.free_bytes = 100;
    CHECK_FALSE(pressure_of(usual, machine).disk);
    machine.disk.free_bytes = 99;
    CHECK(pressure_of(usual, machine).disk);
    CHECK(pressure_of(parse_eviction_hard("nodefs.available<100").value(), machine).disk);
    CHECK_FALSE(pressure_of(parse_eviction_hard("nodefs.available<99").value(), machine).disk);
    CHECK_FALSE(pressure_of(parse_eviction_hard("memory.available<1Gi").value(), machine).disk);
    CHECK_FALSE(pressure_of(parse_eviction_hard("").value(), machine).disk);
  }
  SECTION("files") {
    machine.disk.free_files = 49;
    CHECK(pressure_of(usual, machine).disk);
    machine.disk.files = machine.disk.free_files = 0;  // btrfs has no limit
    CHECK_FALSE(pressure_of(usual, machine).disk);
  }
}

TEST_CASE("a shortage names its resource, and which pod files are on the affected disk") {
  const EvictionHard usual = parse_eviction_hard(kDefaultEvictionHard).value();
  Machine machine;
  machine.disk = {1000, 99, 1000, 50, 1};
  machine.image_disk = {1000, 150, 1000, 49, 2};
  const auto shown = [&] {
    std::string out;
    for (const Shortage& s : shortages_of(usual, machine)) {
      out += resource_name(s) + " " + std::to_string(s.available) + "<" + std::to_string(s.threshold);
      if (s.what != Shortage::Of::kMemory)
        out += std::string(s.has_folders ? " F" : "") + (s.has_containers ? " C" : "");
      out += "; ";
    }
    return out;
  };
  CHECK(shown() == "memory 0<104857600; ephemeral-storage 99<100 F; inodes 49<50 C; ");
  machine.image_disk.device = 1;
  CHECK(shown() == "memory 0<104857600; ephemeral-storage 99<100 F C; inodes 49<50 F C; ");
}

TEST_CASE("a wrong --eviction-hard is refused") {
  for (const char* text : {"nodefs.available", "nodefs.available>10%", "disk<10%", "nodefs.available<ten",
                           "nodefs.available<101%", "nodefs.available<-1", "memory.available<1Gi,"}) {
    INFO(text);
    CHECK_FALSE(parse_eviction_hard(text).ok());
  }
}

TEST_CASE("pressure lasts for five minutes after it was last seen") {
  LastingPressure pressure;
  CHECK_FALSE(pressure.update({}, 1'000).disk);
  CHECK(pressure.update({false, true}, 2'000).disk);
  CHECK(pressure.update({}, 301'999).disk);
  CHECK_FALSE(pressure.update({}, 302'000).disk);
  CHECK_FALSE(pressure.update({}, 302'000).memory);
}
