# Real processes on loopback, in their own temporary directories. One ctest entry per test file.
file(GLOB test_files CONFIGURE_DEPENDS test_*.py)
list(TRANSFORM test_files REPLACE "^.*/test_(.*)\\.py$" "\\1" OUTPUT_VARIABLE themes)
foreach(theme IN LISTS themes)
  add_test(NAME integration_${theme}
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${theme}.py $<TARGET_FILE:api-server>)
  set_tests_properties(integration_${theme} PROPERTIES TIMEOUT 300 LABELS integration SKIP_RETURN_CODE 77)
endforeach()

add_library(short_sleeps MODULE short_sleeps.cc)  # for test_expiry.py
target_link_libraries(short_sleeps PRIVATE ${CMAKE_DL_LIBS})
