# Three api-servers under faults. CI runs 48 short schedules, and 5 with a large state; `./dev chaos` runs as many as are asked for.
add_test(NAME chaos_checker COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_checker.py)
set_tests_properties(chaos_checker PROPERTIES LABELS unit TIMEOUT 60)

# Simulates an earlier release: the same object files, except for the one that defines this_release().
get_target_property(API_SERVER_LIBRARIES api-server LINK_LIBRARIES)
add_executable(api-server-older $<TARGET_OBJECTS:api-server> older_release.cc)
target_include_directories(api-server-older PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(api-server-older PRIVATE ${API_SERVER_LIBRARIES})
set_target_properties(api-server-older PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)

add_test(NAME chaos COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py
  --api-server $<TARGET_FILE:api-server> --older $<TARGET_FILE:api-server-older> --older-level 1 --schedules 48 --from 1)
# CI has time for `chaos` only in some runs. These few schedules, with a whole rolling upgrade and one copy of a
# large state, are in every run.
add_test(NAME chaos_short COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/run.py
  --api-server $<TARGET_FILE:api-server> --older $<TARGET_FILE:api-server-older> --older-level 1 --schedules 4 --large 1 --from 1)
add_test(NAME chaos_planted COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/planted.py $<TARGET_FILE:api-server>)
set_tests_properties(chaos chaos_short chaos_planted PROPERTIES LABELS chaos TIMEOUT 900 SKIP_RETURN_CODE 77 RUN_SERIAL TRUE)
