# Starting a cluster costs more than most flows, so there is one ctest entry per control plane. The first runs all flows, and the
# others a subset. To choose flows, use `tests/e2e/run.py build [--control-plane NAME] [FLOW...]` or `./dev e2e`.
set(run ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py ${PROJECT_BINARY_DIR})
set(chosen f1_services f7_deletion f17_failover g_kubectl)
add_test(NAME e2e COMMAND ${run})
add_test(NAME e2e_three COMMAND ${run} --control-plane three f3_rollout ${chosen})
add_test(NAME e2e_etcd COMMAND ${run} --control-plane etcd ${chosen})
# With containerd, the flows are divided, so that each part fits into the time that CI has left.
set(of_runtime f1_services f4_pods f9_dockerd f11_probes f13_runtime f14_pulls f18_isolation g_exec g_metrics g_policies g_resize)
add_test(NAME e2e_containerd COMMAND ${run} --runtime containerd ${of_runtime})
add_test(NAME e2e_containerd_rest COMMAND ${run} --runtime containerd --all-except ${of_runtime})
add_test(NAME e2e_containerd_hidden COMMAND ${run} --runtime hidden g_any_runtime g_exec g_metrics)
set(new_kubectl ${PROJECT_SOURCE_DIR}/tests/with-newer COXSWAIN_KUBECTL kubectl ${PROJECT_BINARY_DIR}/newer)
add_test(NAME e2e_new_kubectl COMMAND ${new_kubectl} ${run} f19_jobs g_coxctl g_coxctl_streams g_exec g_metrics g_kubectl)
# CI always runs this short test of what `e2e` leaves out: containerd, and the WebSockets and commands of a current kubectl.
add_test(NAME e2e_containerd_short COMMAND ${new_kubectl} ${run} --runtime containerd g_exec g_metrics g_claims g_policies)
set_tests_properties(e2e_containerd_short PROPERTIES LABELS e2e SKIP_RETURN_CODE 77 TIMEOUT 600)
set_tests_properties(e2e_containerd e2e_containerd_rest e2e_containerd_hidden e2e_new_kubectl
                     PROPERTIES LABELS e2e SKIP_RETURN_CODE 77 RUN_SERIAL TRUE TIMEOUT 900)
add_test(NAME dev_up COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/dev_up.py ${PROJECT_BINARY_DIR})
add_test(NAME dev_nodes COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/dev_nodes.py ${PROJECT_BINARY_DIR})
# CI always runs the README's first command in this test, with three nodes and a joined machine.
add_test(NAME dev_nodes_short COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/dev_nodes.py ${PROJECT_BINARY_DIR} test_the_daemons test_another_machine test_fewer test_the_unit test_down)
set_tests_properties(dev_nodes_short PROPERTIES LABELS e2e SKIP_RETURN_CODE 77 TIMEOUT 600)
set_tests_properties(e2e e2e_three e2e_etcd dev_up dev_nodes PROPERTIES LABELS e2e SKIP_RETURN_CODE 77 RUN_SERIAL TRUE)
set_tests_properties(e2e PROPERTIES TIMEOUT 1500)
set_tests_properties(e2e_three e2e_etcd PROPERTIES TIMEOUT 600)
set_tests_properties(dev_up dev_nodes PROPERTIES TIMEOUT 900)
set(operators ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/operators/run.py ${PROJECT_BINARY_DIR})
# CI always runs the operator in Python, which downloads nothing.
add_test(NAME e2e_operator_python COMMAND ${operators} python)
set_tests_properties(e2e_operator_python PROPERTIES LABELS e2e SKIP_RETURN_CODE 77 TIMEOUT 300)
# The first run downloads the client libraries and compiles client-go. One test for both keeps the rotation of CI short.
add_test(NAME e2e_operators COMMAND ${operators} go javascript)
set_tests_properties(e2e_operators PROPERTIES LABELS e2e SKIP_RETURN_CODE 77 RUN_SERIAL TRUE TIMEOUT 1500)
add_test(NAME e2e_operator_argo COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/operators/argo.py ${PROJECT_BINARY_DIR})
set_tests_properties(e2e_operator_argo PROPERTIES LABELS e2e SKIP_RETURN_CODE 77 TIMEOUT 600)
