cmake_minimum_required(VERSION 4.4)
# CMake prefers cc and c++, which may still be Debian's compiler when GCC 16 is installed.
set(CMAKE_C_COMPILER_NAMES gcc)
set(CMAKE_CXX_COMPILER_NAMES g++)
project(coxswain VERSION 0.1.0 LANGUAGES C CXX)

include(cmake/options.cmake)
include(cmake/dependencies.cmake)
include(cmake/layout.cmake)
include(cmake/functions.cmake)
include(cmake/units.cmake)

enable_testing()

# Layering (enforced by tools/tidy): common <- store; common <- api <- {registry, client};
# http <- client <- controllers; store + api <- registry; services include libs only.
add_subdirectory(libs)
set(parts tools services cli)
if(COXSWAIN_TESTS)
  list(APPEND parts tests)
endif()
foreach(dir IN LISTS parts)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${dir}/CMakeLists.txt)
    add_subdirectory(${dir})
  endif()
endforeach()
if(COXSWAIN_UNITS)
  coxswain_compile_in_units()
endif()
