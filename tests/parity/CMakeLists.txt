add_test(NAME parity
  COMMAND ${PROJECT_SOURCE_DIR}/tests/with-newer COXSWAIN_KUBECTL kubectl ${PROJECT_BINARY_DIR}/newer
    ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py ${PROJECT_BINARY_DIR})
# coxctl must also work with Kubernetes. These scripts depend most on the answers of the server.
add_test(NAME parity_kubernetes
  COMMAND ${PROJECT_SOURCE_DIR}/tests/with-kubernetes ${PROJECT_BINARY_DIR}/kubernetes
    ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py ${PROJECT_BINARY_DIR} apply auth basics events get helm)
set_tests_properties(parity parity_kubernetes PROPERTIES TIMEOUT 900 LABELS integration SKIP_RETURN_CODE 77)
