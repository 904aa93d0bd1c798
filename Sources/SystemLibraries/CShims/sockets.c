#include "CShims.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

// See sock_diag(7).
struct question {
  struct nlmsghdr head;
  struct inet_diag_req_v2 body;
};

struct answer {
  struct nlmsghdr head;
  union {
    struct inet_diag_msg socket;
    int error;
  };
};

static void take_apart(const struct sockaddr *end, void *address, __be16 *port) {
  if (end->sa_family == AF_INET6) {
    const struct sockaddr_in6 *six = (const struct sockaddr_in6 *)end;
    memcpy(address, &six->sin6_addr, sizeof six->sin6_addr);
    *port = six->sin6_port;
  } else {
    const struct sockaddr_in *four = (const struct sockaddr_in *)end;
    memcpy(address, &four->sin_addr, sizeof four->sin_addr);
    *port = four->sin_port;
  }
}

// The kernel answers within the call that sends, so nothing waits. It drops the attributes that do not fit.
static _Bool ask(int line, const struct question *question, struct answer *answer) {
  memset(answer, 0, sizeof *answer);
  return send(line, question, sizeof *question, MSG_DONTWAIT) == sizeof *question &&
         recv(line, answer, sizeof *answer, MSG_DONTWAIT) >= (ssize_t)NLMSG_LENGTH(sizeof(int));
}

static int64_t find_owner(int line, const struct sockaddr *own, const struct sockaddr *peer) {
  struct question question = {
      .head = {.nlmsg_len = sizeof question, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST},
      .body = {.sdiag_family = own->sa_family, .sdiag_protocol = IPPROTO_TCP},
  };
  struct inet_diag_sockid *ends = &question.body.id;
  take_apart(own, ends->idiag_src, &ends->idiag_sport);
  take_apart(peer, ends->idiag_dst, &ends->idiag_dport);
  ends->idiag_cookie[0] = ends->idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  struct answer answer;
  if (!ask(line, &question, &answer)) return GANTRY_NO_SOCKET_LOOKUP;
  if (answer.head.nlmsg_type == SOCK_DIAG_BY_FAMILY) {
    // If the connection is gone, the kernel gives any listener on that port.
    if (answer.socket.idiag_state == TCP_LISTEN) return GANTRY_SOCKET_MISSING;
    // A socket that its program has closed is shown as root's.
    return answer.socket.idiag_inode == 0 ? GANTRY_SOCKET_CLOSED : (int64_t)answer.socket.idiag_uid;
  }
  // A kernel without tcp_diag gives the same error as for a missing socket. It also fails to list sockets in no state.
  question.head.nlmsg_flags |= NLM_F_DUMP;
  _Bool can_list = ask(line, &question, &answer) && answer.head.nlmsg_type == NLMSG_DONE && answer.error == 0;
  return can_list ? GANTRY_SOCKET_MISSING : GANTRY_NO_SOCKET_LOOKUP;
}

int64_t gantry_socket_owner(const void *own, const void *peer) {
  int line = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (line < 0) return GANTRY_NO_SOCKET_LOOKUP;
  int64_t owner = find_owner(line, own, peer);
  close(line);
  return owner;
}
