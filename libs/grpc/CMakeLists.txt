# A gRPC client over nghttp2: a connection without a socket, and one call with it.
coxswain_library(grpc SRCS call.cc message.cc session.cc DEPS cox_base PRIVATE_DEPS PkgConfig::NGHTTP2)
# A gRPC server for tests.
coxswain_library(grpc_testing SRCS test_server.cc DEPS cox_grpc PRIVATE_DEPS PkgConfig::NGHTTP2)
coxswain_test(grpc_test SRCS call_test.cc DEPS cox_grpc cox_grpc_testing)
