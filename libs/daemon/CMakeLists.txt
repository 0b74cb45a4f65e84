# What every daemon does around its own work; see daemon.h.
coxswain_folder(daemon DEPS cox_base cox_files PRIVATE_DEPS cox_http_server cox_log cox_metrics TEST daemon_test)
