set(COXSWAIN_PRECOMPILED cox_client)
# Ninja compiles in this order. The small programs come last, so that all cores have work until the end.
foreach(dir IN ITEMS api-server scheduler controller-manager kubelet ingress kube-proxy cloud-controller-manager dns supervisor)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${dir}/main.cc)
    add_subdirectory(${dir})
  endif()
endforeach()
