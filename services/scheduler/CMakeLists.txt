coxswain_folder(scheduler EXCEPT scheduler.cc TEST scheduler_test DEPS cox_scheduling)
coxswain_executable(scheduler SRCS main.cc scheduler.cc DEPS cox_scheduler cox_client cox_metrics cox_log)
