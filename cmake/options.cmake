# Build options, in one place.
foreach(language IN ITEMS C CXX)
  if(CMAKE_${language}_COMPILER_ID STREQUAL GNU AND CMAKE_${language}_COMPILER_VERSION VERSION_LESS 16)
    message(FATAL_ERROR "Coxswain needs GCC 16, but ${CMAKE_${language}_COMPILER} is GCC ${CMAKE_${language}_COMPILER_VERSION}. "
      "Name GCC 16 in the variables CC and CXX. Then delete ${PROJECT_BINARY_DIR}, and build again.")
  endif()
endforeach()
set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # no file uses modules, and the scan would preprocess each file once more
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE OFF)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Release, Debug" FORCE)
endif()
set(CMAKE_CXX_FLAGS_RELEASE -O2)  # for a profiler, add -DCMAKE_CXX_FLAGS='-g1 -fno-omit-frame-pointer'
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g1")

set(COXSWAIN_SANITIZE "" CACHE STRING "Sanitizers to build with: '', 'address' (ASan+UBSan) or 'thread'")
option(COXSWAIN_FUZZ "Build the fuzz targets with libFuzzer (needs clang)" OFF)
option(COXSWAIN_TESTS "Offer the tests, too; OFF where only the programs are built" ON)
option(COXSWAIN_UNITS "Compile several source files together; OFF for tools that read compile_commands.json" ON)
option(COXSWAIN_WERROR "Treat warnings as errors" ON)

find_program(COXSWAIN_CCACHE ccache)
if(COXSWAIN_CCACHE)
  set(CMAKE_CXX_COMPILER_LAUNCHER sh ${PROJECT_SOURCE_DIR}/cmake/cached-compiler ${PROJECT_SOURCE_DIR} ${COXSWAIN_CCACHE})
  set(CMAKE_C_COMPILER_LAUNCHER ${COXSWAIN_CCACHE})
  if(NOT CMAKE_CROSSCOMPILING)  # the build also works if this fails
    execute_process(COMMAND ${CMAKE_C_COMPILER} -shared -fPIC -o ${PROJECT_BINARY_DIR}/huge_pages.so ${PROJECT_SOURCE_DIR}/cmake/huge_pages.c)
  endif()
endif()

# A libstdc++ that was built for an old glibc, such as that of conda-forge, measures timed waits by the time of day. If that clock
# were set back, heartbeats and all other loops would pause for as long. With this, it uses the monotonic clock.
add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
add_compile_options(-Wall -Wextra -Wno-missing-field-initializers -fno-plt)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # Without the passes that are turned off below, GCC gives false warnings about std::optional and Result.
  add_compile_options(-Wno-maybe-uninitialized -Wno-free-nonheap-object)
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-ffold-simple-inlines>)  # folds calls of std::move even with -O0
  # GCC collects its garbage from 128 MiB on, which costs 5 % of its time. It may keep more if the machine has the memory.
  cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
  cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
  math(EXPR mib_per_job "${memory_mib} / (${cores} + 2)")
  if(mib_per_job GREATER 2048)
    add_compile_options(--param=ggc-min-heapsize=1048576)
  endif()
  # These passes take a quarter of the compile time, and gain little in code that mostly branches and calls (decision 0059).
  # A target with tight loops keeps them through the property COXSWAIN_ALL_PASSES.
  foreach(pass IN ITEMS code-hoisting cse-follow-jumps devirtualize-speculatively expensive-optimizations gcse ipa-cp ipa-icf ipa-modref
      ipa-sra partial-inlining rerun-cse-after-loop schedule-insns2 thread-jumps tree-pre tree-pta tree-tail-merge tree-vectorize tree-vrp)
    add_compile_options($<$<AND:$<CONFIG:Release>,$<NOT:$<BOOL:$<TARGET_PROPERTY:COXSWAIN_ALL_PASSES>>>>:-fno-${pass}>)
  endforeach()
  # By default, these options follow the optimisation level. But all targets must agree on them to share a precompiled header.
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    add_compile_options(-mvzeroupper -munroll-only-small-loops)
  endif()
  if(COXSWAIN_UNITS)
    add_compile_options(-Wno-subobject-linkage)  # GCC treats the source files of a unity build as headers
  endif()
  # GCC gives false warnings about the end of std::string when <string> is in a precompiled header.
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    add_compile_options(-Wno-array-bounds -Wno-restrict -Wno-stringop-overflow -Wno-stringop-overread)
  endif()
endif()
if(COXSWAIN_WERROR)
  add_compile_options(-Werror)
endif()
if(COXSWAIN_SANITIZE OR COXSWAIN_FUZZ)
  add_compile_options(-fno-omit-frame-pointer)  # sanitizers use frame pointers for stack traces
endif()
if(COXSWAIN_FUZZ)  # the fuzzer must see the branches and memory accesses of the libraries, and not only those of its targets
  set(checks -fsanitize=fuzzer-no-link,address,signed-integer-overflow,integer-divide-by-zero,float-cast-overflow,shift)
  add_compile_options("$<$<COMPILE_LANGUAGE:CXX>:${checks};-O1;-D_GLIBCXX_ASSERTIONS>")
  add_link_options($<$<LINK_LANGUAGE:CXX>:${checks}>)
elseif(COXSWAIN_SANITIZE STREQUAL "address")
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=undefined)
  add_link_options(-fsanitize=address,undefined)
elseif(COXSWAIN_SANITIZE STREQUAL "thread")
  add_compile_options(-fsanitize=thread -Wno-tsan)
  add_link_options(-fsanitize=thread)
endif()

# Debian 12 has the libstdc++ of GCC 12, with which the programs would not start. So they contain their own (decision 0115).
if(NOT COXSWAIN_SANITIZE AND NOT COXSWAIN_FUZZ)
  add_link_options(-static-libstdc++ -static-libgcc LINKER:--gc-sections)
  if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT CMAKE_CXX_FLAGS MATCHES "(^| )-g")
    add_link_options(LINKER:--strip-debug)  # libstdc++ may bring 12 MB of debug information
  endif()
endif()

foreach(linker IN ITEMS mold lld)
  find_program(COXSWAIN_LINKER_${linker} NAMES ${linker} ld.${linker})
  if(COXSWAIN_LINKER_${linker})
    add_link_options(-fuse-ld=${linker})
    break()
  endif()
endforeach()
