coxswain_folder(ingress TEST ingress_test TEST_DEPS cox_pki DEPS cox_controllers cox_files cox_http_server cox_tls
  PRIVATE_DEPS cox_log OpenSSL::SSL OpenSSL::Crypto)
coxswain_executable(coxswain-ingress SRCS main.cc DEPS cox_ingress cox_log)
