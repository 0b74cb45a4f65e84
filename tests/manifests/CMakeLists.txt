# CI checks the largest example. Published manifests are not part of this repository: pass their folder to run.py by hand.
add_test(NAME manifests_shop
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR}/examples/shop)
# The shop has no ServiceAccounts, roles, definitions or webhooks.
add_test(NAME manifests_own
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py ${PROJECT_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/own)
add_test(NAME manifests_self_test COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/self_test.py)
set_tests_properties(manifests_shop manifests_own manifests_self_test PROPERTIES TIMEOUT 300 LABELS integration SKIP_RETURN_CODE 77)
