# Builds the pause binary, and embeds it in a C++ source file, because the kubelet loads the pause image itself.
set(pause_binary ${CMAKE_CURRENT_BINARY_DIR}/pause)
set(pause_source ${PROJECT_BINARY_DIR}/generated/docker/pause/pause_binary.cc)
add_custom_command(
  OUTPUT ${pause_binary}
  COMMAND ${CMAKE_C_COMPILER} -std=gnu23 -Os -static -nostdlib -ffreestanding -fno-stack-protector -fno-pie
          -fno-asynchronous-unwind-tables -Wall -Wextra -Werror -Wl,--build-id=none -s
          -o ${pause_binary} ${CMAKE_CURRENT_SOURCE_DIR}/pause.c
  DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/pause.c
  COMMENT "Building the pause binary" VERBATIM)
add_custom_command(
  OUTPUT ${pause_source}
  COMMAND ${CMAKE_COMMAND} -DINPUT=${pause_binary} -DOUTPUT=${pause_source} -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS ${pause_binary} ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  COMMENT "Embedding the pause binary" VERBATIM)
coxswain_library(pause_binary SRCS ${pause_source})
