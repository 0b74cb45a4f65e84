# coxswain_library(NAME SRCS a.cc ... DEPS targets ...)
#   A static library `cox_NAME`; includes are written from the repository root ("libs/store/store.h").
# coxswain_folder(NAME [FOLDER ...] DEPS targets ... [PRIVATE_DEPS ...] [EXCEPT files ...] [TEST name] [TEST_DEPS ...]
#   [TIMEOUT s])
#   Like coxswain_library, with all sources in and below these folders (default: the current folder), so that
#   a new file needs no line here. TEST is made of their `_test.cc` files. `main.cc` belongs to a program.
# coxswain_executable(NAME SRCS ... DEPS ...)
# coxswain_test(NAME SRCS foo_test.cc ... DEPS ... [LABELS ...] [TIMEOUT s] [ARGS ...] [WRAPPER program] [PARTS n])
#   A Catch2 program registered with ctest. Unit tests live beside the code. WRAPPER starts it; 77 is a skip.
#   PARTS divides a long program by its files into the tests NAME, NAME.2 and so on, which run in parallel, each with the TIMEOUT.
# coxswain_test_library(NAME SRCS ... DEPS ...)
#   A static library `cox_NAME` of code that several test programs share. It may use Catch2, and is compiled like a test.
# coxswain_fuzz(NAME SRCS foo_fuzz.cc DEPS ...)
#   A fuzz target (LLVMFuzzerTestOneInput). With COXSWAIN_FUZZ it links libFuzzer; otherwise it links
#   a driver that replays the corpus folder, so that corpora are regression tests everywhere.
# coxswain_list(NAME PATTERN)
#   For folders with one file per item. Sets NAME to the files that match PATTERN, and makes a list of them for
#   C++, generated/lists/NAME.inc: one line COXSWAIN_LISTED(stem) for each, where the stem of FOLDER/*/ is FOLDER_FILE.
#   A file that has a header of the same name is only a helper for the items, so it is not in the C++ list.
# Everything that the sanitizer builds build and run; tests with the label "unit" add themselves.
add_custom_target(coxswain_unit_tests)
add_custom_target(coxswain_fuzz_targets)

# Files in C++ begin with a precompiled header. The target that it belongs to compiles it once, for all others:
#   cox_base        libs/common/base/precompiled.h, for most files
#   cox_client      libs/client/precompiled.h, for folders whose files use the types of the API. Such a folder has
#                   set(COXSWAIN_PRECOMPILED cox_client) in its CMakeLists.txt, or in that of a folder above it.
#   cox_test_main   cmake/precompiled_test.h, for tests
function(coxswain_precompile target)
  set_property(GLOBAL APPEND PROPERTY COXSWAIN_TARGETS ${target})  # for cmake/units.cmake
  set(owner cox_base)
  if(COXSWAIN_PRECOMPILED)
    set(owner ${COXSWAIN_PRECOMPILED})
  endif()
  if(ARGN)
    set(owner ${ARGN})
  endif()
  if(target STREQUAL cox_base)
    target_precompile_headers(${target} PRIVATE <libs/common/base/precompiled.h>)
  elseif(target STREQUAL cox_client)
    target_precompile_headers(${target} PRIVATE <libs/client/precompiled.h>)
  else()
    target_precompile_headers(${target} REUSE_FROM ${owner})
  endif()
endfunction()

# For the folder of a program that mostly waits or runs briefly: its own code is optimised less. The level -O1 saves about 7 % of the
# compile time, and -Og 17 % (decision 0062).
macro(coxswain_optimise_less level)
  add_compile_options($<$<CONFIG:Release>:${level}>)
endmacro()

function(coxswain_library name)
  cmake_parse_arguments(ARG "" "" "SRCS;DEPS;PRIVATE_DEPS" ${ARGN})
  add_library(cox_${name} STATIC ${ARG_SRCS})
  target_include_directories(cox_${name} PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
  target_link_libraries(cox_${name} PUBLIC ${ARG_DEPS} PRIVATE ${ARG_PRIVATE_DEPS} Threads::Threads)
  coxswain_keep_functions_whole(cox_${name})
  coxswain_precompile(cox_${name})
endfunction()

function(coxswain_folder name)
  cmake_parse_arguments(ARG "" "TEST;TIMEOUT" "EXCEPT;DEPS;PRIVATE_DEPS;TEST_DEPS" ${ARGN})
  set(patterns *.cc)
  if(ARG_UNPARSED_ARGUMENTS)
    list(TRANSFORM ARG_UNPARSED_ARGUMENTS APPEND /*.cc OUTPUT_VARIABLE patterns)
  endif()
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${patterns})
  list(TRANSFORM ARG_EXCEPT PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
  list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc ${ARG_EXCEPT})
  set(tests ${sources})
  set(of_tests "(_test|/test_[^/]*)\\.cc$")  # tests and their fixtures
  list(FILTER sources EXCLUDE REGEX ${of_tests})
  list(FILTER tests INCLUDE REGEX ${of_tests})
  coxswain_library(${name} SRCS ${sources} DEPS ${ARG_DEPS} PRIVATE_DEPS ${ARG_PRIVATE_DEPS})
  if(ARG_TEST)
    coxswain_test(${ARG_TEST} SRCS ${tests} DEPS cox_${name} ${ARG_TEST_DEPS} TIMEOUT ${ARG_TIMEOUT})
  endif()
endfunction()

function(coxswain_list name pattern)
  file(GLOB files CONFIGURE_DEPENDS ${pattern})
  list(FILTER files EXCLUDE REGEX "_test\\.cc$")
  string(REGEX REPLACE "cc$" "h" headers ${pattern})
  file(GLOB headers CONFIGURE_DEPENDS ${headers})
  set(lines "")
  foreach(file IN LISTS files)
    string(REGEX REPLACE "cc$" "h" header ${file})
    if(header IN_LIST headers)
      continue()
    endif()
    get_filename_component(stem ${file} NAME_WE)
    if(pattern MATCHES "\\*/")
      get_filename_component(folder ${file} DIRECTORY)
      get_filename_component(folder ${folder} NAME)
      string(PREPEND stem ${folder}_)
    endif()
    string(APPEND lines "COXSWAIN_LISTED(${stem})\n")
  endforeach()
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/lists/${name}.inc CONTENT "${lines}" @ONLY)
  set(${name} ${files} PARENT_SCOPE)
endfunction()

function(coxswain_executable name)
  cmake_parse_arguments(ARG "" "" "SRCS;DEPS" ${ARGN})
  add_executable(${name} ${ARG_SRCS})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} Threads::Threads)
  coxswain_precompile(${name})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  # Exported symbols put function names into stack traces, even in stripped programs. The symbols of standard library templates
  # would double the table, which the loader brings into memory.
  target_link_options(${name} PRIVATE "LINKER:--export-dynamic-symbol=_ZN8coxswain*,--export-dynamic-symbol=_ZNK8coxswain*"
    LINKER:--export-dynamic-symbol=main,--gc-sections
    LINKER:--export-dynamic-symbol=_gnutls_global_init_skip)  # see libs/http/curl_server.cc
endfunction()

# For a folder whose tests use only one thread. ThreadSanitizer could find nothing in them, and would take many minutes.
macro(coxswain_tests_have_one_thread)
  if(COXSWAIN_SANITIZE STREQUAL thread)
    set(COXSWAIN_TESTS OFF)
  endif()
endmacro()

# Sets `result` to Catch2's tags for the files of one part. Files are assigned to the parts round-robin.
function(coxswain_tags_of_part result part parts)
  list(TRANSFORM ARGN REPLACE "^(.*/)?(.*)\\.cc$" "[#\\2]" OUTPUT_VARIABLE all)
  list(REMOVE_DUPLICATES all)
  list(LENGTH all count)
  set(tags "")
  foreach(number RANGE ${part} ${count} ${parts})
    math(EXPR index "${number} - 1")
    list(GET all ${index} tag)
    list(APPEND tags ${tag})
  endforeach()
  set(${result} ${tags} PARENT_SCOPE)
endfunction()

function(coxswain_test name)
  if(NOT COXSWAIN_TESTS)
    return()
  endif()
  cmake_parse_arguments(ARG "" "TIMEOUT;WRAPPER;PARTS" "SRCS;DEPS;LABELS;ARGS" ${ARGN})
  add_executable(${name} ${ARG_SRCS})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} cox_test_main Threads::Threads)
  coxswain_precompile(${name} cox_test_main)
  if(TARGET cox_optimised_strings)
    # As an option, the file comes before the test's own objects.
    target_link_options(${name} PRIVATE $<TARGET_OBJECTS:cox_optimised_strings>)
    set_property(TARGET ${name} APPEND PROPERTY LINK_DEPENDS $<TARGET_OBJECTS:cox_optimised_strings>)
  endif()
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
  set(command ${ARG_WRAPPER} $<TARGET_FILE:${name}> ${ARG_ARGS})
  set(tests ${name})
  if(ARG_PARTS)
    list(APPEND command --filenames-as-tags)
    set(rest "~[.]")  # The first part runs all cases that no other part names, so no case can be forgotten.
    foreach(part RANGE 2 ${ARG_PARTS})
      coxswain_tags_of_part(tags ${part} ${ARG_PARTS} ${ARG_SRCS})
      list(JOIN tags "~[.]," any)
      list(JOIN tags "~" none)
      add_test(NAME ${name}.${part} COMMAND ${command} "${any}~[.]" WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
      list(APPEND tests ${name}.${part})
      string(APPEND rest "~${none}")
    endforeach()
    list(APPEND command "${rest}")
  endif()
  add_test(NAME ${name} COMMAND ${command} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 120)
  endif()
  if(COXSWAIN_SANITIZE)
    math(EXPR ARG_TIMEOUT "${ARG_TIMEOUT} * 8")  # sanitizers cost time
  endif()
  if(NOT ARG_LABELS)
    set(ARG_LABELS unit)
  endif()
  set_tests_properties(${tests} PROPERTIES TIMEOUT ${ARG_TIMEOUT} LABELS "${ARG_LABELS}" SKIP_RETURN_CODE 77)
  if("unit" IN_LIST ARG_LABELS)
    add_dependencies(coxswain_unit_tests ${name})
  endif()
endfunction()

function(coxswain_test_library name)
  if(NOT COXSWAIN_TESTS)
    return()
  endif()
  cmake_parse_arguments(ARG "" "" "SRCS;DEPS" ${ARGN})
  set(COXSWAIN_PRECOMPILED cox_test_main)
  coxswain_library(${name} SRCS ${ARG_SRCS} DEPS ${ARG_DEPS} cox_test_main)
endfunction()

function(coxswain_fuzz name)
  if(NOT COXSWAIN_TESTS)
    return()
  endif()
  cmake_parse_arguments(ARG "" "" "SRCS;DEPS" ${ARGN})
  if(COXSWAIN_FUZZ)
    add_executable(${name} ${ARG_SRCS})
    target_link_options(${name} PRIVATE -fsanitize=fuzzer,address)
  else()
    add_executable(${name} ${ARG_SRCS} ${PROJECT_SOURCE_DIR}/tests/fuzz/replay_main.cc)
    add_test(NAME ${name} COMMAND ${name} ${PROJECT_SOURCE_DIR}/tests/fuzz/corpus/${name})
    set_tests_properties(${name} PROPERTIES TIMEOUT 120 LABELS "unit;fuzz")
  endif()
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} Threads::Threads)
  coxswain_precompile(${name})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
  add_dependencies(coxswain_fuzz_targets ${name})
  add_dependencies(coxswain_unit_tests ${name})
endfunction()

# What all tests share: their precompiled header, and Debian's build of Catch2 with its main().
if(COXSWAIN_TESTS)
  add_library(cox_test_main STATIC ${PROJECT_SOURCE_DIR}/cmake/precompiled_test.cc)
  target_include_directories(cox_test_main PRIVATE ${PROJECT_SOURCE_DIR})
  target_precompile_headers(cox_test_main PRIVATE <cmake/precompiled_test.h>)
  find_library(COXSWAIN_CATCH2 Catch2WithMain REQUIRED)
  target_link_libraries(cox_test_main PUBLIC ${COXSWAIN_CATCH2})
  # Optimising the checks of a test takes much of its compile time. The libraries under test are still optimised.
  target_compile_options(cox_test_main PUBLIC $<$<CONFIG:Release>:-O0>)
  if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT COXSWAIN_FUZZ)
    add_library(cox_optimised_strings OBJECT ${PROJECT_SOURCE_DIR}/cmake/optimised_strings.cc)
  endif()
endif()
