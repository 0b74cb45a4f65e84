# The web console in a real Chromium. Logs and the shell need pods, so they are in tests/e2e/flows/g_console.py.
add_test(NAME console COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_console.py ${PROJECT_BINARY_DIR})
add_test(NAME console_at_scale COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/at_scale.py ${PROJECT_BINARY_DIR})
set_tests_properties(console console_at_scale PROPERTIES LABELS integration SKIP_RETURN_CODE 77 TIMEOUT 900)
set_tests_properties(console_at_scale PROPERTIES RUN_SERIAL TRUE)
