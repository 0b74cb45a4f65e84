// Sends its standard input into a socket that it never reads, and keeps no other descriptor of that file.
// Built statically by the test harness.
#include <sys/socket.h>
#include <unistd.h>

int main(void) {
  int ends[2];
  char byte = 0;
  struct iovec data = {&byte, 1};
  // The buffer is all zeros, so the message passes descriptor 0.
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {0};
  struct msghdr message = {.msg_iov = &data, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
  *CMSG_FIRSTHDR(&message) = (struct cmsghdr){.cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0 || sendmsg(ends[0], &message, 0) != 1) return 1;
  close(0);
  return pause();
}
