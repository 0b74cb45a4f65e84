# Skipped with sanitizers, because they also replace the allocation functions.
if(NOT COXSWAIN_SANITIZE)
  coxswain_test(cost_test SRCS cost_test.cc requests.cc whole_requests.cc daemons.cc expressions.cc custom_resources.cc frames.cc
    answers.cc counters.cc DEPS cox_dns cox_grpc cox_kubelet_core cox_regex cox_registry_testing cox_scheduler TIMEOUT 1200)
  set_source_files_properties(counters.cc PROPERTIES COMPILE_OPTIONS "-O1;-fno-builtin;-fno-tree-loop-distribute-patterns"
    SKIP_PRECOMPILE_HEADERS ON)
endif()
