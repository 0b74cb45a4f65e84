set(COXSWAIN_PRECOMPILED cox_client)
coxswain_folder(dns TEST dns_test DEPS cox_api_types cox_base cox_client cox_files PRIVATE_DEPS cox_log)
coxswain_executable(coxswain-dns SRCS main.cc DEPS cox_dns cox_api_rules cox_client cox_files cox_log)
