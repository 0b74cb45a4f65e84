coxswain_optimise_less(-Og)
coxswain_folder(supervisor TEST supervisor_test DEPS cox_files cox_base cox_log)
coxswain_executable(coxswain-supervisor SRCS main.cc DEPS cox_supervisor cox_flags)
