# Header users need the typed structs only when they name them; the library itself is untyped.
coxswain_folder(client TEST client_test TIMEOUT 60
  DEPS cox_api_types cox_api_meta cox_flags cox_json cox_log cox_base cox_daemon cox_http_client
  PRIVATE_DEPS cox_files cox_kubeconfig cox_metrics)
