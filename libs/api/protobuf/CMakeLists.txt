coxswain_library(api_protobuf SRCS encode.cc protobuf.cc wire.cc DEPS cox_api_schema cox_json cox_base)
coxswain_test(protobuf_test SRCS protobuf_test.cc DEPS cox_api_protobuf)
coxswain_test(api_types_test SRCS ../types/types_test.cc DEPS cox_api_other_types)
coxswain_fuzz(protobuf_fuzz SRCS protobuf_fuzz.cc DEPS cox_api_protobuf)
