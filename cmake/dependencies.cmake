# Third-party packages; all from Debian 12. Each is linked only by the few targets that need it.
set(THREADS_PREFER_PTHREAD_FLAG ON)
find_package(Threads REQUIRED)
find_package(Boost 1.81 CONFIG REQUIRED)   # headers only: Asio, Beast
find_package(OpenSSL 3.0 REQUIRED)
find_package(RocksDB CONFIG REQUIRED)      # cox_rocksdb, below
find_package(CURL REQUIRED)                # CURL::libcurl
find_package(ZLIB REQUIRED)                # ZLIB::ZLIB
find_package(prometheus-cpp CONFIG REQUIRED) # prometheus-cpp::core
find_program(Python3_EXECUTABLE python3 REQUIRED) # find_package() would run Python many times
find_package(PkgConfig REQUIRED)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)    # PkgConfig::NGHTTP2
pkg_check_modules(LIBYAML REQUIRED IMPORTED_TARGET yaml-0.1)    # PkgConfig::LIBYAML
pkg_check_modules(XXHASH REQUIRED libxxhash)    # only its header

# Libraries in C++ are linked statically. A shared one would load the machine's libstdc++ beside that of the program (decision 0115).
find_package(fmt REQUIRED)                 # fmt::fmt-header-only
find_library(RE2_ARCHIVE libre2.a REQUIRED)
find_library(SNAPPY_ARCHIVE libsnappy.a REQUIRED)
find_library(YAML_CPP_ARCHIVE libyaml-cpp.a REQUIRED)

# RocksDB is linked statically, without the parts that we do not use (decision 0040). Its own target would add gflags.
add_library(cox_rocksdb INTERFACE)
if(COXSWAIN_SANITIZE)  # the suppressions for TSan recognise RocksDB by the name of its shared library
  target_link_libraries(cox_rocksdb INTERFACE RocksDB::rocksdb-shared)
else()
  get_target_property(rocksdb_archive RocksDB::rocksdb LOCATION)
  target_link_libraries(cox_rocksdb INTERFACE ${rocksdb_archive} ${SNAPPY_ARCHIVE} lz4 zstd bz2 ZLIB::ZLIB)
  target_link_options(cox_rocksdb INTERFACE LINKER:--exclude-libs=librocksdb.a)
endif()
