# Text cases that give the same answers on Coxswain and on Kubernetes.
add_test(NAME conformance_cases
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py --api-server $<TARGET_FILE:api-server>)
add_test(NAME conformance_self_test COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/self_test.py)
set_tests_properties(conformance_cases conformance_self_test PROPERTIES TIMEOUT 300 LABELS integration)
