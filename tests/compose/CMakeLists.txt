# docker/compose.ha.yaml and docker/compose.yaml as a user starts them, in a Docker Engine of its own.
add_test(NAME compose_ha COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/compose_ha.py ${PROJECT_BINARY_DIR})
add_test(NAME compose_cluster COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/compose_cluster.py ${PROJECT_BINARY_DIR})
# Debian 12 has no compose plugin.
set(with_plugin ${PROJECT_SOURCE_DIR}/tests/with-newer COXSWAIN_COMPOSE docker-compose ${PROJECT_BINARY_DIR}/newer ${Python3_EXECUTABLE})
add_test(NAME compose_plugin COMMAND ${with_plugin} ${CMAKE_CURRENT_SOURCE_DIR}/compose_cluster.py ${PROJECT_BINARY_DIR})
add_test(NAME compose_ha_short COMMAND ${with_plugin} ${CMAKE_CURRENT_SOURCE_DIR}/compose_ha.py ${PROJECT_BINARY_DIR} --short)
add_test(NAME compose_sources COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/compose_sources.py)
set_tests_properties(compose_sources PROPERTIES LABELS integration TIMEOUT 300)
set_tests_properties(compose_ha compose_ha_short compose_cluster compose_plugin PROPERTIES LABELS e2e TIMEOUT 900 SKIP_RETURN_CODE 77)
# CI always runs compose_cluster and compose_ha_short, which mostly wait. So other tests may run beside them.
set_tests_properties(compose_ha compose_plugin PROPERTIES RUN_SERIAL TRUE)
set_tests_properties(compose_cluster PROPERTIES COST 290)  # starts it early, so that it does not run alone at the end
