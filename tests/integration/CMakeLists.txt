# Real processes on loopback, in their own temporary directories. One ctest entry per test file.
foreach(theme IN ITEMS aggregation attack_classes audit authentication authorities authorization bad_input balancers clients coxctl crash custom_resources daemons disk doctor etcd expiry failover flow_control hardening hostile_objects join limits metrics policies process proxy revocation roles scheduler sealing sealing_groups servers store_accidents store_admin store_bad_blocks store_copies strangers watch webhooks)
  add_test(NAME integration_${theme}
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${theme}.py $<TARGET_FILE:api-server>)
  set_tests_properties(integration_${theme} PROPERTIES TIMEOUT 300 LABELS integration SKIP_RETURN_CODE 77)
endforeach()

add_library(short_sleeps MODULE short_sleeps.cc)  # for test_expiry.py
target_link_libraries(short_sleeps PRIVATE ${CMAKE_DL_LIBS})
