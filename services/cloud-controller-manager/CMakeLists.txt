coxswain_optimise_less(-Og)
coxswain_folder(cloud TEST cloud_test DEPS cox_controllers cox_netfilter PRIVATE_DEPS cox_log)
coxswain_executable(cloud-controller-manager SRCS main.cc DEPS cox_cloud cox_log)
