# Simulates Raft groups under faults, with one seed per run. The simulation must also detect each planted bug.
set(SIMULATION_SRCS accidents.cc checker.cc clients.cc clocks.cc damage.cc handshakes.cc live_copy.cc lost_logs.cc
  main.cc member.cc operator.cc releases.cc repair.cc restores.cc shrink.cc slow_watchers.cc stories.cc viewers.cc world.cc)
coxswain_executable(simulation SRCS ${SIMULATION_SRCS} DEPS cox_store_member cox_store_faults cox_flags)
coxswain_executable(simulation_mutants SRCS ${SIMULATION_SRCS} DEPS cox_store_member_mutants cox_store_faults cox_flags)

add_test(NAME simulation COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:simulation>)
add_test(NAME simulation_mutants COMMAND simulation_mutants --mutants --seeds 60000 --jobs 2
         --known ${CMAKE_CURRENT_SOURCE_DIR}/mutants.txt)
set_tests_properties(simulation simulation_mutants PROPERTIES TIMEOUT 900 LABELS simulation PROCESSORS 2)
