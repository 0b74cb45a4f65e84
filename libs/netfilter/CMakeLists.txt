coxswain_tests_have_one_thread()
coxswain_folder(netfilter TEST netfilter_test DEPS cox_base cox_files)
