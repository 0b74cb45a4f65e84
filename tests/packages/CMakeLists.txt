# The Debian packages as a user installs, upgrades and removes them, in a bare Debian 12 with systemd.
add_test(NAME packages_short COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/packages_test.py ${PROJECT_BINARY_DIR} --short)
add_test(NAME packages COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/packages_test.py ${PROJECT_BINARY_DIR})
set_tests_properties(packages packages_short PROPERTIES LABELS e2e TIMEOUT 1200 SKIP_RETURN_CODE 77)
set_tests_properties(packages_short PROPERTIES COST 300)  # starts it early, so that it does not run alone at the end
