# All sources and tests of this folder. The C++ code also gets lists of the files in admission/, kinds/*/ and
# subresources/*/.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
list(FILTER sources EXCLUDE REGEX "/libs/registry/insight/")
set(tests ${sources})
list(FILTER sources EXCLUDE REGEX "(_test|/test_[^/]*)\\.cc$")
list(FILTER tests INCLUDE REGEX "_test\\.cc$")
list(FILTER tests EXCLUDE REGEX "/libs/registry/(group_test\\.cc|kinds/.*|custom/.*|sealing/.*)$")
coxswain_list(registry_kinds kinds/*/*.cc)
coxswain_list(registry_admission admission/*.cc)
coxswain_list(registry_subresources subresources/*/*.cc)
coxswain_library(registry
  SRCS ${sources}
  DEPS cox_store cox_store_archive cox_store_backup cox_http_server cox_http_client cox_grpc cox_api_schema cox_api_cel cox_api_openapi cox_api_protobuf cox_api_meta cox_api_patch cox_api_apply cox_api_rules cox_yaml cox_json cox_metrics cox_pki cox_regex cox_base cox_log cox_threads cox_files cox_insight
  PRIVATE_DEPS zstd)
add_subdirectory(console)
target_link_libraries(cox_registry PRIVATE cox_console_files)
add_subdirectory(insight)

if(COXSWAIN_TESTS)
  coxswain_library(registry_testing SRCS test_cluster.cc DEPS cox_registry)
endif()
coxswain_test(registry_test SRCS ${tests} DEPS cox_registry_testing TIMEOUT 240 PARTS 4)
file(GLOB_RECURSE tests_of_kinds CONFIGURE_DEPENDS kinds/*_test.cc)
coxswain_test(kinds_test SRCS ${tests_of_kinds} DEPS cox_registry)
file(GLOB custom_tests CONFIGURE_DEPENDS custom/*_test.cc)
coxswain_test(custom_test SRCS ${custom_tests} DEPS cox_registry_testing)
file(GLOB sealing_tests CONFIGURE_DEPENDS sealing/*_test.cc sealing/test_*.cc)
coxswain_test(sealing_test SRCS ${sealing_tests} DEPS cox_registry cox_files cox_grpc_testing)
coxswain_test(registry_group_test SRCS group_test.cc DEPS cox_registry_testing cox_store_testing TIMEOUT 300)
