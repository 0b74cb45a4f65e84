add_subdirectory(${PROJECT_SOURCE_DIR}/docker/pause ${PROJECT_BINARY_DIR}/docker/pause)
coxswain_optimise_less()

# Decisions without I/O.
coxswain_folder(kubelet_core core TEST kubelet_core_test TEST_DEPS cox_api_patch cox_api_schema
  DEPS cox_api_rules cox_api_types cox_base cox_json PRIVATE_DEPS cox_api_meta)
coxswain_folder(kubelet_network network DEPS cox_base cox_netfilter PRIVATE_DEPS cox_files cox_log)
coxswain_folder(kubelet_policies policies TEST kubelet_policies_test TEST_DEPS cox_files
  DEPS cox_api_rules cox_client cox_json cox_kubelet_network PRIVATE_DEPS cox_controllers cox_files cox_log)
coxswain_folder(kubelet_volumes volumes TEST kubelet_volumes_test TEST_DEPS cox_files DEPS cox_kubelet_core cox_files)
coxswain_folder(kubelet_pods pods
  DEPS cox_kubelet_host cox_kubelet_volumes cox_client cox_controllers PRIVATE_DEPS cox_grpc cox_http_client cox_log OpenSSL::Crypto)
coxswain_folder(kubelet_node node server
  DEPS cox_kubelet_network cox_kubelet_pods cox_client PRIVATE_DEPS cox_http_server cox_log cox_threads)
coxswain_folder(kubelet_host runtime/host DEPS cox_base cox_pause_binary PRIVATE_DEPS cox_files cox_json cox_log OpenSSL::Crypto)
coxswain_folder(kubelet_cri runtime/cri EXCEPT runtime/cri/containerd_test.cc TEST kubelet_cri_parts_test
  DEPS cox_files cox_grpc cox_json cox_kubelet_host cox_kubelet_network
  PRIVATE_DEPS cox_api_rules cox_http_client cox_http_server cox_log)
coxswain_folder(kubelet_docker runtime/docker EXCEPT runtime/docker/docker_test.cc
  DEPS cox_json cox_http_client cox_kubelet_core cox_kubelet_host cox_kubelet_network PRIVATE_DEPS cox_files cox_log)

coxswain_executable(kubelet SRCS main.cc DEPS cox_kubelet_cri cox_kubelet_docker cox_kubelet_node cox_kubelet_policies cox_log)

# Tests of several parts together.
file(GLOB network_tests CONFIGURE_DEPENDS node/*_test.cc network/*_test.cc)
coxswain_test(kubelet_network_test SRCS ${network_tests} DEPS cox_kubelet_node TIMEOUT 300)
coxswain_test_library(runtime_contract SRCS runtime/runtime_contract.cc DEPS cox_base)
file(GLOB pods_tests CONFIGURE_DEPENDS runtime/fake_*.cc pods/*_test.cc server/*_test.cc)
coxswain_test(kubelet_pods_test SRCS ${pods_tests}
  DEPS cox_runtime_contract cox_kubelet_pods cox_kubelet_node cox_grpc_testing cox_http_client cox_pki TIMEOUT 300)
file(GLOB docker_tests CONFIGURE_DEPENDS runtime/docker/*_test.cc runtime/host/*_test.cc)
list(FILTER docker_tests EXCLUDE REGEX "/docker_test\\.cc$")
coxswain_test(kubelet_docker_parts_test SRCS ${docker_tests} DEPS cox_kubelet_docker cox_files)
coxswain_test(kubelet_containerd_test SRCS runtime/cri/containerd_test.cc DEPS cox_runtime_contract cox_kubelet_cri LABELS containerd TIMEOUT 300
              WRAPPER ${PROJECT_SOURCE_DIR}/tests/e2e/containerd.py)
coxswain_test(kubelet_docker_test SRCS runtime/docker/docker_test.cc DEPS cox_runtime_contract cox_kubelet_docker cox_kubelet_node LABELS docker TIMEOUT 300
              WRAPPER ${PROJECT_SOURCE_DIR}/tests/e2e/with-dockerd)
