coxswain_folder(kubeconfig TEST kubeconfig_test TEST_DEPS cox_files DEPS cox_base PRIVATE_DEPS cox_files ${YAML_CPP_ARCHIVE})
