# Each folder is its own small library; see its header comments.
foreach(dir IN ITEMS schema types protobuf openapi meta yaml document patch apply rules cel)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${dir}/CMakeLists.txt)
    add_subdirectory(${dir})
  endif()
endforeach()
