coxswain_tests_have_one_thread()
coxswain_folder(yaml TEST yaml_test DEPS cox_base cox_json PRIVATE_DEPS PkgConfig::LIBYAML)
