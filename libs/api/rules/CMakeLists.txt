coxswain_tests_have_one_thread()
# What API objects mean: one header, one source and one test for each rule.
coxswain_folder(api_rules TEST api_rules_test DEPS cox_api_types cox_api_meta cox_base cox_json)
