# docker/compose.ha.yaml and docker/compose.yaml as a user starts them, in a Docker Engine of its own.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME compose_ha COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/compose_ha.py ${PROJECT_BINARY_DIR})
add_test(NAME compose_cluster COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/compose_cluster.py ${PROJECT_BINARY_DIR})
set_tests_properties(compose_ha compose_cluster PROPERTIES LABELS e2e TIMEOUT 900 SKIP_RETURN_CODE 77 RUN_SERIAL TRUE)
