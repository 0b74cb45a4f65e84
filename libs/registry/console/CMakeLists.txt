# The files of the web console, as one generated source file. serve.cc belongs to cox_registry.
file(GLOB_RECURSE web_files CONFIGURE_DEPENDS web/*)
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/console_files.cc)
add_custom_command(
  OUTPUT ${embedded}
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/embed.py ${CMAKE_CURRENT_SOURCE_DIR}/web ${embedded}
  DEPENDS embed.py ${web_files}
  COMMENT "Embedding the web console"
  VERBATIM)
add_library(cox_console_files STATIC ${embedded})
target_include_directories(cox_console_files PRIVATE ${PROJECT_SOURCE_DIR})
