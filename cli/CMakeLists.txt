coxswain_optimise_less(-Og)
coxswain_list(cli_commands commands/*.cc)  # each file is a command, see command.h
coxswain_folder(cli TEST cli_test TEST_DEPS cox_api_openapi
  DEPS cox_store_restore cox_client cox_api_meta cox_api_patch cox_api_rules cox_api_schema cox_yaml cox_kubeconfig cox_json cox_base cox_files cox_flags cox_http_server cox_netfilter cox_pki cox_regex cox_threads)
coxswain_executable(coxctl SRCS main.cc DEPS cox_cli cox_curl_on_demand cox_flags)
