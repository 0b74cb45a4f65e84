coxswain_library(proxy SRCS plan.cc ruleset.cc shared_rules.cc proxy.cc nft_dataplane.cc DEPS cox_api_rules cox_api_types cox_base cox_netfilter PRIVATE_DEPS cox_log)
coxswain_executable(kube-proxy SRCS main.cc changes.cc health_ports.cc DEPS cox_proxy cox_files cox_client cox_controllers cox_log)
if(COXSWAIN_TESTS)
  coxswain_library(proxy_fake SRCS fake_kernel.cc DEPS cox_proxy)
endif()
coxswain_test(kube_proxy_packets_test SRCS forged_packets_test.cc DEPS cox_proxy cox_files)
coxswain_test(kube_proxy_test SRCS captured_traffic_test.cc isolation_test.cc load_balancers_test.cc
  plan_test.cc rule_limits_test.cc test_node.cc proxy_test.cc DEPS cox_proxy_fake)
coxswain_test(kube_proxy_health_test SRCS health_ports_test.cc health_ports.cc DEPS cox_proxy cox_files cox_client cox_log)
