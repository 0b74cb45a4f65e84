coxswain_list(scheduler_plugins plugins/*.cc)
coxswain_folder(scheduler EXCEPT scheduler.cc TEST scheduler_test
  DEPS cox_api_rules cox_api_meta cox_api_types cox_json cox_base)
coxswain_executable(scheduler SRCS main.cc scheduler.cc DEPS cox_scheduler cox_client cox_metrics cox_log)
