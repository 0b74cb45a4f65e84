coxswain_folder(regex TEST regex_test DEPS cox_base PRIVATE_DEPS ${RE2_ARCHIVE})
