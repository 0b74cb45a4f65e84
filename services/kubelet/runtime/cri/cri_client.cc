#include "services/kubelet/runtime/cri/cri_client.h"

#include "libs/grpc/call.h"

namespace coxswain::kubelet::cri {
namespace {

constexpr int kGrpcNotFound = 5;

ErrorCode error_code_of(int grpc_code) {
  switch (grpc_code) {
    case kGrpcNotFound:
      return ErrorCode::kNotFound;
    case grpc::kGrpcInvalidArgument:
      return ErrorCode::kInvalidArgument;
    case grpc::kGrpcDeadlineExceeded:
      return ErrorCode::kDeadlineExceeded;
    case grpc::kGrpcResourceExhausted:
      return ErrorCode::kResourceExhausted;
    case grpc::kGrpcUnimplemented:
      return ErrorCode::kUnimplemented;
    default:
      return ErrorCode::kIo;
  }
}

}  // namespace

Result<Client> Client::make(const std::string& endpoint) {
  constexpr std::string_view kScheme = "unix://";
  std::string socket = endpoint.substr(endpoint.starts_with(kScheme) ? kScheme.size() : 0);
  if (socket.starts_with('/')) return Client(std::move(socket));
  return make_error(ErrorCode::kInvalidArgument,
                    "--container-runtime-endpoint " + endpoint +
                        " is not a unix socket: write it like unix:///run/containerd/containerd.sock");
}

Result<std::string> Client::runtime(const char* method, const Writer& request,
                                    const CallLimits& limits) const {
  return call(std::string("/runtime.v1.RuntimeService/") + method, request, limits);
}

Result<std::string> Client::images(const char* method, const Writer& request,
                                   const CallLimits& limits) const {
  return call(std::string("/runtime.v1.ImageService/") + method, request, limits);
}

Result<std::string> Client::snapshots(const char* method, const Writer& request) const {
  return call(std::string("/containerd.services.snapshots.v1.Snapshots/") + method, request, {kQuestionMs});
}

Result<std::string> Client::image_names(const char* method, const Writer& request) const {
  return call(std::string("/containerd.services.images.v1.Images/") + method, request, {kQuestionMs});
}

Result<Settings> Client::settings() const {
  COX_ASSIGN_OR_RETURN(const std::string answer, runtime("Status", Writer().number(1, true), {kQuestionMs}));
  Settings out = read_settings(Reader(answer));
  if (!out.snapshotter.empty() || out.default_handler.empty()) return out;
  // The status of containerd 2 names neither the snapshotter nor the sandbox image.
  COX_ASSIGN_OR_RETURN(const std::string disks, images("ImageFsInfo", {}, {kQuestionMs}));
  out.snapshotter = read_snapshotter(Reader(disks));
  return out;
}

Result<std::string> Client::call(const std::string& path, const Writer& request,
                                 const CallLimits& limits) const {
  grpc::CallRequest asked;
  asked.unix_socket = socket_;
  asked.path = path;
  asked.message = request.bytes();
  asked.timeout_ms = limits.timeout_ms;
  asked.max_message_bytes = limits.most_bytes;
  asked.headers = {{"containerd-namespace", kContainerdNamespace}};
  grpc::CallAnswer answer = grpc::call_once(asked, limits.stop);
  if (answer.end.code == grpc::kGrpcOk) {
    if (Reader(answer.message).is_whole()) return std::move(answer.message);
    return make_error(ErrorCode::kIo, "the container runtime has sent a damaged answer to " + path);
  }
  if (limits.stop.stop_requested()) return make_error(ErrorCode::kCancelled, "the call was cancelled");
  if (answer.end.lost) {
    return make_error(ErrorCode::kUnavailable, "cannot reach the container runtime at " + socket_ + " (" +
                                                   answer.end.message +
                                                   "): start it, or correct --container-runtime-endpoint");
  }
  return make_error(error_code_of(answer.end.code), answer.end.message);
}

}  // namespace coxswain::kubelet::cri
