coxswain_folder(pki TEST pki_test TEST_DEPS cox_files cox_tls OpenSSL::Crypto DEPS cox_base PRIVATE_DEPS cox_files cox_tls OpenSSL::Crypto)
