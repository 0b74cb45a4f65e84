coxswain_library(http_message SRCS answer_body.cc answer_reader.cc chunked_body.cc message.cc gzip.cc DEPS cox_base PRIVATE_DEPS ZLIB::ZLIB)
coxswain_library(http_server
  SRCS blocking_stream.cc boost_assert.cc byte_budget.cc connection.cc connection_http2.cc connection_output.cc connection_table.cc connection_turns.cc exchange.cc gathered_records.cc handshakes.cc http2_session.cc http2_streams.cc io_thread.cc places.cc protocol_token.cc proxied_client.cc proxy_protocol.cc renewing_tls.cc request_reader.cc server.cc
       spdy.cc status_text.cc stream_turns.cc tls_sessions.cc transport.cc websocket.cc
  DEPS cox_http_message cox_base cox_log PRIVATE_DEPS cox_tls PkgConfig::NGHTTP2 ZLIB::ZLIB Boost::headers OpenSSL::SSL OpenSSL::Crypto)
# A failed Boost assertion throws (boost_assert.cc), so it ends one connection and not the process.
target_compile_definitions(cox_http_server PRIVATE BOOST_ENABLE_ASSERT_HANDLER)
coxswain_library(http_client SRCS call_loop.cc client.cc connect.cc curl_server.cc direct_client.cc direct_connection.cc http2_client_session.cc http2_connection.cc kept_connections.cc multiplexing_client.cc shown_ca.cc tunnel.cc
  DEPS cox_http_message cox_base cox_log
  PRIVATE_DEPS cox_files cox_threads cox_tls PkgConfig::NGHTTP2 CURL::libcurl OpenSSL::SSL OpenSSL::Crypto)
# A program that links this loads libcurl only when it calls it (decision 0121).
add_library(cox_curl_on_demand OBJECT curl_on_demand.cc)
target_link_libraries(cox_curl_on_demand PRIVATE CURL::libcurl)
target_link_options(cox_curl_on_demand INTERFACE LINKER:--as-needed)
coxswain_test(http_test
  SRCS address_turns_test.cc answer_reader_test.cc byte_budget_test.cc connection_table_test.cc connection_test.cc connection_turns_test.cc direct_client_test.cc gate_test.cc http2_connection_test.cc http2_test.cc kept_connections_test.cc multiplexing_client_test.cc payer_test.cc proxy_protocol_test.cc server_test.cc request_reader_test.cc spdy_test.cc upgrade_test.cc malformed_peers_test.cc exceptions_test.cc stream_turns_test.cc tls_sessions_test.cc tls_test.cc websocket_test.cc
  DEPS cox_http_server cox_http_client cox_pki cox_files OpenSSL::SSL PkgConfig::NGHTTP2)
