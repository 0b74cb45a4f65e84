if(NOT COXSWAIN_TESTS)
  return()
endif()
# The rules for the source code: which library includes which, sizes of files and functions, forbidden patterns.
add_test(NAME tidy COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/tidy.py ${PROJECT_SOURCE_DIR})
add_test(NAME tidy_self_test COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/tidy_test.py)
add_test(NAME licences_self_test COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/licences_test.py)
add_test(NAME units_self_test COMMAND ${Python3_EXECUTABLE} -B ${PROJECT_SOURCE_DIR}/cmake/units_test.py)
add_test(NAME layout_self_test COMMAND ${Python3_EXECUTABLE} -B ${PROJECT_SOURCE_DIR}/cmake/layout_test.py)
set_tests_properties(layout_self_test units_self_test tidy tidy_self_test licences_self_test PROPERTIES LABELS unit)

# The licences of the libraries that the programs link. Skipped when no program is built.
set(programs)
foreach(program IN ITEMS api-server controller-manager scheduler kubelet kube-proxy coxswain-dns cloud-controller-manager coxswain-ingress
    coxswain-supervisor coxctl)
  list(APPEND programs ${PROJECT_BINARY_DIR}/bin/${program})
endforeach()
add_test(NAME licences COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/licences.py ${PROJECT_SOURCE_DIR} ${programs})
set_tests_properties(licences PROPERTIES LABELS integration SKIP_RETURN_CODE 77)
