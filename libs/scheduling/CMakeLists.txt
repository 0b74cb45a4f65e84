coxswain_tests_have_one_thread()
coxswain_list(scheduler_plugins plugins/*.cc)
coxswain_folder(scheduling TEST scheduling_test DEPS cox_api_rules cox_api_meta cox_api_types cox_json cox_base)
