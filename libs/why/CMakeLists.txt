coxswain_tests_have_one_thread()
coxswain_optimise_less(-O1)
coxswain_folder(why TEST why_test TEST_DEPS cox_yaml cox_files DEPS cox_scheduling)
