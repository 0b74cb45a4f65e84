# The history of the last days (docs/store.md, "History").
coxswain_library(store_archive SRCS archive.cc recorder.cc segment.cc DEPS cox_store_member cox_base PRIVATE_DEPS zstd)
coxswain_tests_have_one_thread()
coxswain_test(store_archive_test SRCS archive_test.cc ../model/model_store.cc DEPS cox_store_archive cox_store_faults)
