coxswain_optimise_less()
add_library(apigen_load STATIC load.cc)
target_include_directories(apigen_load PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(apigen_load PUBLIC cox_json cox_base PRIVATE yaml-cpp)

add_executable(apigen main.cc emit_schema.cc emit_types.cc)
target_link_libraries(apigen PRIVATE apigen_load)
coxswain_test(apigen_test SRCS load_test.cc DEPS apigen_load)
