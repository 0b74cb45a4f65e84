# Lets BOLT put the code that the api-server runs most often next to each other, after linking (decision 0042).
option(COXSWAIN_LAYOUT "Rearrange the api-server's code by a profile; OFF links it faster, and makes the build reproducible" ON)
find_program(COXSWAIN_BOLT llvm-bolt-19)
if(NOT (CMAKE_BUILD_TYPE STREQUAL Release AND CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    OR COXSWAIN_SANITIZE OR CMAKE_CROSSCOMPILING OR NOT COXSWAIN_BOLT)
  set(COXSWAIN_LAYOUT OFF)
endif()

# BOLT does not fully support functions that GCC has split. This does not depend on the option, so that changing the option recompiles nothing.
function(coxswain_keep_functions_whole target)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  if(folder MATCHES "^libs/(api|common|http|registry)")
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-reorder-blocks-and-partition>)
  endif()
endfunction()

# `training` is a Python script that gets the path of the program, runs it with typical work, and fails if the program does.
function(coxswain_lay_out target training)
  if(NOT COXSWAIN_LAYOUT)
    return()
  endif()
  set(script ${PROJECT_SOURCE_DIR}/cmake/layout.py)
  # This is tested only with the GNU linker. BOLT 19 sometimes writes packed relocations wrongly.
  target_link_options(${target} PRIVATE -fuse-ld=bfd LINKER:--emit-relocs,-z,nopack-relative-relocs)
  set_property(TARGET ${target} APPEND PROPERTY LINK_DEPENDS ${script} ${training})
  add_custom_command(TARGET ${target} POST_BUILD VERBATIM
    COMMAND ${Python3_EXECUTABLE} ${script} ${COXSWAIN_BOLT} $<TARGET_FILE:${target}> ${training})
  # A failure of this step is only a warning for users, so CI has to check the result.
  add_test(NAME layout_of_${target} COMMAND ${CMAKE_READELF} --sections $<TARGET_FILE:${target}>)
  set_tests_properties(layout_of_${target} PROPERTIES LABELS integration PASS_REGULAR_EXPRESSION "note.bolt_info")
endfunction()
