# The table and the typed structs are generated together; libs/api/types compiles the structs.
set(APIGEN_OUTPUT ${PROJECT_BINARY_DIR}/generated)
set(APIGEN_GROUPS
  admission_v1 admissionregistration_v1 apidiscovery_v2 apiextensions_v1 apiregistration_v1 apps_v1
  authentication_v1 authorization_v1 autoscaling_v1 autoscaling_v2 batch_v1 certificates_v1
  coordination_v1 core_v1 core_v1_1 core_v1_2 core_v1_3 core_v1_4 core_v1_5 core_v1_6 core_v1_7 core_v1_8
  discovery_v1 events_v1 flowcontrol_v1 meta_v1
  metrics_v1beta1 networking_v1 node_v1 policy_v1 rbac_v1 resource_v1 resource_v1_1 scheduling_v1 storage_v1)
set(APIGEN_SOURCES)
set(APIGEN_HEADERS)  # Ninja must know these headers, so that it recompiles their users when they change.
foreach(group IN LISTS APIGEN_GROUPS)
  list(APPEND APIGEN_SOURCES ${APIGEN_OUTPUT}/api/types/${group}.cc)
  if(NOT group MATCHES "_v1_[0-9]$")  # additional parts of a split source file have no header
    list(APPEND APIGEN_HEADERS ${APIGEN_OUTPUT}/api/types/${group}.h)
  endif()
endforeach()
set(APIGEN_STAMP ${APIGEN_OUTPUT}/apigen.stamp)
add_custom_command(
  OUTPUT ${APIGEN_STAMP}
  BYPRODUCTS ${APIGEN_OUTPUT}/schema_table.cc ${APIGEN_SOURCES} ${APIGEN_HEADERS}
  COMMAND apigen ${PROJECT_SOURCE_DIR}/api/openapi.yaml ${APIGEN_OUTPUT}
  COMMAND ${CMAKE_COMMAND} -E touch ${APIGEN_STAMP}
  DEPENDS apigen ${PROJECT_SOURCE_DIR}/api/openapi.yaml
  COMMENT "apigen: api/openapi.yaml"
  VERBATIM)
add_custom_target(apigen_run DEPENDS ${APIGEN_STAMP})
set_source_files_properties(${APIGEN_OUTPUT}/schema_table.cc ${APIGEN_SOURCES} PROPERTIES GENERATED TRUE)

coxswain_library(api_schema SRCS schema.cc ${APIGEN_OUTPUT}/schema_table.cc)
add_dependencies(cox_api_schema apigen_run)

# A user's first build compiles only the API groups that a program includes. CMake looks for them whenever it runs, for example
# after a new source file. If the linker misses the functions of a group, run `cmake build`. Code in tests/ and tools/ gets the
# other groups from cox_api_other_types.
execute_process(COMMAND grep -rhoE --include=*.h --include=*.cc --exclude=types_test.cc "api/types/\\w+" libs services cli
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE included COMMAND_ERROR_IS_FATAL ANY)
string(REPLACE admission_v1 "admission_v1\napi/types/authentication_v1" included "${included}")  # its header includes that group
foreach(group IN LISTS APIGEN_GROUPS)
  set(source ${APIGEN_OUTPUT}/api/types/${group}.cc)
  string(REGEX REPLACE "_[0-9]$" "" header ${group})
  if(included MATCHES "api/types/${header}\n")
    list(APPEND used_types ${source})
  else()
    list(APPEND other_types ${source})
  endif()
  # A program links a unity file as a whole, so each API group gets its own.
  set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${header})
endforeach()
coxswain_library(api_types SRCS ../types/codec_runtime.cc ${used_types} DEPS cox_json cox_base)
add_dependencies(cox_api_types apigen_run)
set_target_properties(cox_api_types PROPERTIES UNITY_BUILD ${COXSWAIN_UNITS} UNITY_BUILD_MODE GROUP)
if(COXSWAIN_TESTS)
  coxswain_test_library(api_other_types SRCS ${other_types} DEPS cox_api_types)
  set_target_properties(cox_api_other_types PROPERTIES UNITY_BUILD ${COXSWAIN_UNITS})
endif()

coxswain_test(schema_test SRCS schema_test.cc DEPS cox_api_schema)
