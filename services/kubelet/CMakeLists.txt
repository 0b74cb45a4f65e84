add_subdirectory(${PROJECT_SOURCE_DIR}/docker/pause ${PROJECT_BINARY_DIR}/docker/pause)
coxswain_optimise_less(-Og)

# Decisions without I/O.
coxswain_folder(kubelet_core core TEST kubelet_core_test TEST_DEPS cox_api_patch cox_api_schema
  DEPS cox_api_rules cox_api_types cox_base cox_json PRIVATE_DEPS cox_api_meta)
# The other folders form only two libraries, because large units compile faster (decision 0062).
coxswain_folder(kubelet_runtime network runtime/cri runtime/docker runtime/host
  DEPS cox_files cox_grpc cox_http_client cox_kubelet_core cox_netfilter cox_pause_binary PRIVATE_DEPS cox_http_server cox_log OpenSSL::Crypto)
coxswain_folder(kubelet node pods policies server volumes EXCEPT pods/fake_pod_api.cc
  DEPS cox_client cox_controllers cox_kubelet_runtime PRIVATE_DEPS cox_http_server cox_log cox_threads OpenSSL::Crypto)

coxswain_executable(kubelet SRCS main.cc DEPS cox_kubelet cox_log cox_metrics cox_pki)

foreach(part IN ITEMS policies volumes)
  file(GLOB_RECURSE tests CONFIGURE_DEPENDS ${part}/test_*.cc ${part}/*_test.cc)
  coxswain_test(kubelet_${part}_test SRCS ${tests} DEPS cox_kubelet)
endforeach()
file(GLOB cri_tests CONFIGURE_DEPENDS runtime/cri/*_test.cc)
list(FILTER cri_tests EXCLUDE REGEX "/containerd_test\\.cc$")
coxswain_test(kubelet_cri_parts_test SRCS ${cri_tests} DEPS cox_kubelet_runtime)

# Tests of several parts together.
file(GLOB network_tests CONFIGURE_DEPENDS node/*_test.cc network/*_test.cc)
coxswain_test(kubelet_network_test SRCS ${network_tests} DEPS cox_kubelet TIMEOUT 300)
coxswain_test_library(runtime_contract SRCS runtime/runtime_contract.cc DEPS cox_base)
file(GLOB pods_tests CONFIGURE_DEPENDS runtime/fake_*.cc pods/fake_pod_api.cc pods/test_*.cc pods/*_test.cc server/*_test.cc)
coxswain_test(kubelet_pods_test SRCS ${pods_tests}
  DEPS cox_runtime_contract cox_kubelet cox_grpc_testing cox_http_client cox_pki TIMEOUT 300)
file(GLOB docker_tests CONFIGURE_DEPENDS runtime/docker/*_test.cc runtime/host/*_test.cc)
file(GLOB real_docker_tests CONFIGURE_DEPENDS runtime/docker/real_*_test.cc)
list(REMOVE_ITEM docker_tests ${real_docker_tests})
coxswain_test(kubelet_docker_parts_test SRCS ${docker_tests} DEPS cox_kubelet_runtime cox_files)
coxswain_test(kubelet_containerd_test SRCS runtime/cri/containerd_test.cc DEPS cox_runtime_contract cox_kubelet_runtime LABELS containerd TIMEOUT 300
              WRAPPER ${PROJECT_SOURCE_DIR}/tests/e2e/containerd.py)
coxswain_test(kubelet_docker_test SRCS ${real_docker_tests} runtime/docker/test_engine.cc pods/fake_pod_api.cc
              DEPS cox_runtime_contract cox_kubelet LABELS docker TIMEOUT 300
              WRAPPER ${PROJECT_SOURCE_DIR}/tests/e2e/with-dockerd)
