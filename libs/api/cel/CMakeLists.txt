coxswain_tests_have_one_thread()
# The Common Expression Language. cel.h, type.h and schema_types.h are for other libraries.
coxswain_folder(api_cel TEST api_cel_test DEPS cox_api_schema cox_json cox_base
                PRIVATE_DEPS cox_api_meta cox_api_rules cox_files cox_regex)
