# The Raft core, which does no I/O (raft/raft.h).
set(RAFT_SRCS raft/configuration.cc raft/election.cc raft/log.cc raft/membership.cc raft/message_codec.cc
  raft/progress.cc raft/raft.cc raft/reads.cc raft/replication.cc)
coxswain_library(raft SRCS ${RAFT_SRCS} DEPS cox_base)
# The Raft core with bugs that can be switched on, to prove that the simulation finds them.
coxswain_library(raft_mutants SRCS ${RAFT_SRCS} raft/mutants.cc DEPS cox_base)
target_compile_definitions(cox_raft_mutants PUBLIC COXSWAIN_MUTANTS)

# One member: everything but threads, sockets and the operating system.
set_source_files_properties(release.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # tests/chaos replaces this file at link time
set(MEMBER_SRCS release.cc store.cc
  backup/restored_state.cc backup/survivor.cc engine/engine_memory.cc env/small_file.cc
  log/raft_log.cc log/record.cc log/wal.cc
  mvcc/checked_image.cc mvcc/checks.cc mvcc/command.cc mvcc/descent.cc mvcc/history.cc mvcc/index.cc mvcc/scrub.cc
  mvcc/leaf_summary.cc mvcc/memory_image.cc mvcc/sessions.cc mvcc/state.cc mvcc/state_hash.cc
  peer/greeting.cc peer/handshake.cc replica/format.cc
  watch/hub.cc watch/recent.cc
  membership/admission.cc member/apply.cc member/changes.cc membership/copy_check.cc member/damage.cc membership/group_history.cc membership/levels.cc
  member/member.cc membership/member_care.cc membership/members.cc member/old_versions.cc member/own_history.cc member/proposals.cc
  membership/confirmed.cc member/read_barriers.cc member/replica_check.cc membership/roster.cc membership/standing.cc membership/starts.cc
  member/maintenance.cc member/repair.cc member/state_writer.cc member/term_starts.cc member/upkeep.cc member/writes.cc
  member/dependencies.cc)
coxswain_library(store_member SRCS ${MEMBER_SRCS} DEPS cox_raft cox_base)
coxswain_library(store_member_mutants SRCS ${MEMBER_SRCS} DEPS cox_raft_mutants cox_base)

# The TLS transport between members.
coxswain_library(store_peer
  SRCS engine/rows.cc peer/call.cc peer/door.cc peer/member_mail.cc peer/state_transfer.cc peer/tls_stream.cc peer/tls_transport.cc
  DEPS cox_store_member cox_base
  PRIVATE_DEPS cox_files cox_tls OpenSSL::SSL)

coxswain_library(store
  SRCS open.cc
       env/ballast.cc env/env_posix.cc
       engine/adoption.cc engine/engine_rocksdb.cc engine/manifest.cc engine/rocksdb_files.cc engine/tables.cc
       replica/admin.cc note.cc membership/identity.cc replica/replica.cc replica/reads.cc replica/threads.cc membership/replace.cc
       replica/disk_care.cc replica/disk_check.cc replica/disk_damage.cc replica/room.cc replica/room_care.cc replica/room_keeper.cc
  DEPS cox_store_member cox_store_peer cox_base
  PRIVATE_DEPS cox_files cox_rocksdb)

# The store in an external etcd.
coxswain_library(store_etcd
  SRCS etcd/client.cc etcd/copy.cc etcd/etcd_store.cc etcd/freshness.cc etcd/layout.cc etcd/link.cc
       etcd/messages.cc etcd/session.cc etcd/target.cc etcd/upkeep.cc etcd/write.cc etcd/writes.cc
  DEPS cox_store_member cox_grpc cox_base
  PRIVATE_DEPS cox_tls OpenSSL::SSL)

# Saves and restores snapshot files.
coxswain_library(store_backup
  SRCS backup/live_entries.cc backup/sha256.cc backup/snapshot_file.cc
  DEPS cox_store_member cox_base
  PRIVATE_DEPS OpenSSL::Crypto)
coxswain_library(store_remains SRCS backup/gap_replay.cc backup/state_remains.cc engine/table_rows.cc log/remains.cc
  DEPS cox_store_member cox_base PRIVATE_DEPS lz4)
coxswain_library(store_restore SRCS backup/force_alone.cc backup/rescue.cc backup/restore.cc backup/stopped_store.cc
  DEPS cox_store cox_store_backup cox_store_remains PRIVATE_DEPS cox_files)

add_subdirectory(archive)

# Shared by the tests: the model store, the disk with fault injection, and the list of stores.
coxswain_library(store_faults SRCS env/fault_env.cc DEPS cox_base)
coxswain_library(store_testing
  SRCS model/model_store.cc conformance/etcd_server.cc conformance/group_store.cc conformance/stores.cc
       env/fault_files.cc
  DEPS cox_store cox_store_etcd cox_store_faults cox_store_peer cox_pki
  PRIVATE_DEPS cox_rocksdb)

coxswain_test(store_unit_test SRCS mvcc/checks_test.cc mvcc/history_test.cc mvcc/index_test.cc mvcc/scrub_test.cc
  mvcc/sessions_test.cc membership/copy_check_test.cc membership/group_history_test.cc member/incarnation_test.cc membership/levels_test.cc membership/members_test.cc member/old_versions_test.cc member/upkeep_test.cc member/proposals_test.cc replica/room_test.cc membership/starts_test.cc
  membership/confirmed_test.cc member/term_starts_test.cc watch/hub_test.cc etcd/wire_test.cc etcd/copy_test.cc
  DEPS cox_store_testing)
coxswain_test(store_pipeline_test SRCS replica/pipeline_test.cc DEPS cox_store cox_store_faults)
# This test links the library with planted bugs.
coxswain_test(store_restores_test SRCS member/restores_test.cc DEPS cox_store_member_mutants cox_store_faults)
coxswain_test(store_hub_race_test SRCS watch/hub_race_test.cc DEPS cox_store_member_mutants)
coxswain_test(raft_test SRCS raft/follower_test.cc raft/raft_test.cc raft/script.cc raft/message_codec_test.cc DEPS cox_raft)
coxswain_test(store_conformance_test SRCS conformance/conformance_test.cc conformance/model_test.cc
  DEPS cox_store_testing TIMEOUT 300)
coxswain_test(store_crash_test SRCS log/wal_test.cc log/raft_log_test.cc replica/crash_test.cc replica/format_test.cc member/introductions_test.cc
  member/maintenance_test.cc replica/full_disk_test.cc
  DEPS cox_store_testing TIMEOUT 300)
coxswain_test(store_group_test SRCS replica/group_test.cc member/replica_check_test.cc replica/transfer_test.cc
  peer/certificates_test.cc peer/handshake_test.cc peer/hostile_peers_test.cc peer/peer_test.cc
  peer/state_transfer_test.cc peer/test_peers.cc
  DEPS cox_files cox_store_restore cox_store_testing TIMEOUT 600)
coxswain_test_library(store_test_group SRCS replica/test_group.cc DEPS cox_files cox_store_restore cox_store_testing)
coxswain_test(store_membership_test SRCS replica/open_group_test.cc replica/copied_machines_test.cc replica/old_copies_test.cc
  replica/wrong_directories_test.cc DEPS cox_store_test_group TIMEOUT 600)
coxswain_test(store_empty_members_test SRCS replica/empty_members_test.cc replica/restored_groups_test.cc
  replica/rival_clusters_test.cc DEPS cox_store_test_group TIMEOUT 600)
coxswain_test(store_etcd_test SRCS etcd/etcd_store_test.cc etcd/etcd_faults_test.cc DEPS cox_store_testing
  TIMEOUT 300 WRAPPER ${PROJECT_SOURCE_DIR}/tests/with-etcd)
coxswain_test(store_local_test SRCS bench/machine.cc engine/adoption_test.cc engine/compaction_test.cc
  engine/engine_test.cc env/env_posix_test.cc note_test.cc replica/local_test.cc
  DEPS cox_store_testing cox_rocksdb TIMEOUT 300)

coxswain_test(store_backup_test SRCS backup/snapshot_file_test.cc backup/restore_test.cc backup/rescue_test.cc
  backup/gap_replay_test.cc log/remains_test.cc membership/replace_test.cc
  DEPS cox_files cox_store_restore cox_store_testing TIMEOUT 300)

coxswain_executable(store_bench
  SRCS bench/clients.cc bench/endurance.cc bench/etcd_clients.cc bench/group.cc bench/local_reads.cc bench/machine.cc
       bench/one_member.cc bench/store_bench.cc bench/table.cc bench/three_members.cc
  DEPS cox_store cox_store_testing cox_pki cox_flags cox_memory)
# Checks only that the benchmark runs. ./dev bench --store measures the speed.
add_test(NAME store_bench_quick COMMAND store_bench ${PROJECT_BINARY_DIR} --quick)
set_tests_properties(store_bench_quick PROPERTIES TIMEOUT 120 LABELS integration)
