coxswain_executable(api-server
  SRCS main.cc access.cc audit.cc server.cc open_store.cc store_note.cc certificates.cc certificate_renewal.cc
  DEPS cox_registry cox_client cox_api_meta cox_store cox_store_etcd cox_http_server cox_pki cox_kubeconfig cox_files cox_log cox_memory cox_metrics cox_base cox_flags)
coxswain_lay_out(api-server ${CMAKE_CURRENT_SOURCE_DIR}/training.py)
coxswain_test(api_server_test SRCS server_test.cc DEPS cox_registry cox_store)
