coxswain_library(base SRCS base/address_group.cc base/base.cc base/clock.cc base/crash.cc base/descriptors.cc base/ipv4.cc base/own_addresses.cc base/passed_sockets.cc base/run_program.cc base/signals.cc base/sleep.cc base/strings.cc base/text_map.cc base/version.cc)
set_source_files_properties(base/version.cc PROPERTIES COMPILE_DEFINITIONS COXSWAIN_VERSION="v${PROJECT_VERSION}")
coxswain_library(json SRCS json/identity.cc json/json.cc json/compact_text.cc json/compact_writer.cc json/members.cc json/object.cc json/projection.cc json/series_projection.cc json/string_list.cc DEPS cox_base)
coxswain_folder(flags flags DEPS cox_base TEST flags_test)
coxswain_library(metrics SRCS metrics/metrics.cc)
coxswain_library(log SRCS log/log.cc log/contain.cc DEPS cox_base PRIVATE_DEPS fmt::fmt-header-only)

coxswain_library(threads SRCS threads/byte_queue.cc threads/lanes.cc threads/stream_threads.cc DEPS cox_files PRIVATE_DEPS cox_log)

coxswain_library(memory SRCS memory/block_cache.cc memory/fast_allocation.cc)
if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT COXSWAIN_SANITIZE AND NOT COXSWAIN_FUZZ)
  target_sources(cox_memory PRIVATE memory/short_texts.cc)
  target_link_options(cox_memory INTERFACE LINKER:--wrap=memcpy,--wrap=memcmp,--undefined=__wrap_memcpy)
endif()
set_target_properties(cox_base cox_json cox_memory PROPERTIES COXSWAIN_ALL_PASSES ON)
coxswain_test(memory_test SRCS memory/memory_test.cc DEPS cox_memory)

coxswain_library(files SRCS files/control_groups.cc files/descriptor.cc files/disk_use.cc files/mounts.cc files/owner.cc files/remove_tree.cc files/whole_file.cc DEPS cox_base)
coxswain_test(files_test SRCS files/files_test.cc DEPS cox_files)

coxswain_test(common_test SRCS base/base_test.cc base/crash_test.cc base/own_addresses_test.cc base/passed_sockets_test.cc base/token_bucket_test.cc json/compact_text_test.cc json/json_test.cc json/projection_test.cc json/series_projection_test.cc metrics/metrics_test.cc threads/byte_queue_test.cc threads/keyed_locks_test.cc threads/lanes_test.cc threads/stream_threads_test.cc
              DEPS cox_base cox_json cox_metrics cox_threads)

add_subdirectory(pki)
add_subdirectory(tls)
add_subdirectory(kubeconfig)
add_subdirectory(regex)
