coxswain_folder(api_apply TEST api_apply_test DEPS cox_base cox_json cox_api_meta cox_api_schema)
