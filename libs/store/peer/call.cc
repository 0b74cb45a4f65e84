#include "libs/store/peer/call.h"

#include <algorithm>
#include <utility>

#include "libs/store/peer/state_transfer.h"

namespace coxswain::store {
namespace {

using raft::MemberId;

constexpr std::int64_t kStateSilenceMs = 10'000;  // the receiver may be busy with the state

}  // namespace

bool is_refusal(const Error& error) {
  return error.code == ErrorCode::kPermissionDenied || error.code == kOtherDirectory ||
         error.code == kOldCopy || error.code == kOtherHistory || error.code == kRemovedMember;
}

std::string text_of(const PeerAddress& at) { return at.host + ":" + std::to_string(at.port); }

bool is_of_members(const TlsStream& stream) {
  const auto& groups = stream.organizations();
  return std::ranges::contains(groups, kMembersOrganization);
}

Result<Line> call(TlsPeers& tls, const PeerOptions& options, const PeerAddress& at, MemberId to,
                  Purpose purpose, std::uint8_t version) {
  const auto named = [&](const Error& error) {
    return make_error(error.code,
                      "member " + std::to_string(to) + " at " + text_of(at) + ": " + error.message);
  };
  COX_RETURN_IF_ERROR(options.speaks_with(to));
  const std::int64_t silence_ms = purpose == Purpose::kMail ? options.mail_silence_ms : kStateSilenceMs;
  auto stream = tls.connect(at.host, at.port, options.io_timeout_ms, silence_ms);
  if (!stream.ok()) return named(stream.error());
  const bool other = (*stream)->common_name() != member_name(to);
  const auto refuse = [&](const Error& error) {
    options.on_answer(to, named(error));
    return named(error);
  };
  const Error that_is = make_error(ErrorCode::kPermissionDenied, "that is " + (*stream)->common_name());
  if (other && !is_of_members(**stream)) return refuse(that_is);
  COX_RETURN_IF_ERROR(options.on_contact(at));
  COX_ASSIGN_OR_RETURN(const Start start, introduce(options, to));
  Hello hello = make_hello(options, to, purpose, start, version);
  if (const auto sent = (*stream)->write(frame(encode_hello(hello))); !sent.ok()) return named(sent.error());
  const auto bytes = read_frame(**stream, options.io_timeout_ms, kMaxHelloBytes);
  if (!bytes.ok()) return named(bytes.error());
  const std::uint8_t theirs = version_of_answer(*bytes);
  if (theirs < version && theirs >= kOldestPeerVersion) return call(tls, options, at, to, purpose, theirs);
  const auto answer = decode_welcome(*bytes);
  // A different member answers at this address. It may have replaced the expected one, and may have the data
  // that this group began without.
  if (other) return refuse(!answer.ok() && answer.error().code == kOtherHistory ? answer.error() : that_is);
  // Record what the member reports about its data first, because its answer may allow this member to vote.
  const Result<void> known =
      answer.ok() ? options.admit(to, *answer, Contact::kMutual) : Result<void>(answer.error());
  options.on_answer(to, answer.ok() ? Result<void>() : Result<void>(answer.error()));
  if (!known.ok()) return named(known.error());
  return Line{*std::move(stream), std::move(hello), answer->start.process};
}

std::optional<DataLife> ask_itself(TlsPeers& tls, const PeerOptions& options, const PeerAddress& at,
                                   Held& held, std::uint8_t version) {
  const std::int64_t patience_ms = std::min(options.io_timeout_ms, kSilentMs);
  const auto stream = tls.connect(at.host, at.port, patience_ms, patience_ms);
  if (!stream.ok() || (*stream)->common_name() != member_name(options.id) || !held.hold(stream->get()))
    return std::nullopt;
  const Hello hello = make_hello(options, options.id, Purpose::kMail, {}, version);
  Result<std::string> bytes = (*stream)->write(frame(encode_hello(hello))).ok()
                                  ? read_frame(**stream, patience_ms, kMaxHelloBytes)
                                  : make_error(ErrorCode::kUnavailable, "");
  held.release();
  if (!bytes.ok()) return std::nullopt;
  const std::uint8_t theirs = version_of_answer(*bytes);
  if (theirs < version && theirs >= kOldestPeerVersion) return ask_itself(tls, options, at, held, theirs);
  const auto answer = decode_welcome(*bytes);
  return answer.ok() ? std::optional<DataLife>(*answer) : std::nullopt;
}

}  // namespace coxswain::store
