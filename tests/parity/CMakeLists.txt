add_test(NAME parity
  COMMAND ${PROJECT_SOURCE_DIR}/tests/with-newer COXSWAIN_KUBECTL kubectl ${PROJECT_BINARY_DIR}/newer
    ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py ${PROJECT_BINARY_DIR})
set_tests_properties(parity PROPERTIES TIMEOUT 900 LABELS integration SKIP_RETURN_CODE 77)
