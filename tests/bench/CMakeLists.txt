coxswain_executable(api_bench SRCS api_bench.cc connection.cc
  DEPS cox_kubeconfig cox_base cox_flags OpenSSL::SSL OpenSSL::Crypto)
coxswain_executable(allowing_webhook SRCS allowing_webhook.cc DEPS cox_flags cox_http_server cox_json)
coxswain_executable(scheduler_bench SRCS scheduler_bench.cc DEPS cox_flags cox_scheduler)
coxswain_executable(proxy_bench SRCS proxy_bench.cc DEPS cox_flags cox_proxy)
coxswain_executable(sealing_bench SRCS sealing_bench.cc DEPS cox_registry)
coxswain_executable(access_bench SRCS access_bench.cc DEPS cox_flags cox_memory cox_registry)
coxswain_executable(fairness_bench SRCS fairness_bench.cc connection.cc
  DEPS cox_kubeconfig cox_base cox_flags cox_http_client cox_json OpenSSL::SSL OpenSSL::Crypto)
foreach(name IN ITEMS delivery_bench repeat_request resume_bench watch_bench write_load)
  coxswain_executable(${name} SRCS ${name}.cc connection.cc readers.cc
    DEPS cox_kubeconfig cox_base cox_flags OpenSSL::SSL OpenSSL::Crypto)
endforeach()

# Quick runs of the benchmarks that need real processes. They test that the benchmarks work, not their speed.
foreach(name IN ITEMS failover stuck_watchers big_snapshot compare api_goals insight_goals sealing_goals security_goals)
  add_test(NAME bench_${name}
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py ${CMAKE_BINARY_DIR} --quick)
  set_tests_properties(bench_${name} PROPERTIES TIMEOUT 300 LABELS integration)
endforeach()
add_test(NAME goal_check COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/goal_check_test.py)
set_tests_properties(goal_check PROPERTIES TIMEOUT 60 LABELS integration)
# These tests compare speeds with their goals, so they need the whole machine.
foreach(name IN ITEMS api_numbers fairness_goal security_numbers)
  add_test(NAME ${name} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py ${CMAKE_BINARY_DIR})
  set_tests_properties(${name} PROPERTIES TIMEOUT 600 LABELS integration RUN_SERIAL TRUE)
endforeach()
