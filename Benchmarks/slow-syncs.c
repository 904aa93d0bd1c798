// Holds each fsync and fdatasync of a command and its descendants for some milliseconds, and then lets it run.
// It uses seccomp_unotify(2), because a preloaded library would miss programs in Go. Syncs wait side by side.
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

struct held_sync {
  __u64 id;
  struct timespec until;
};

static int listener, queue[2];
static long delay_ns;
static pid_t command;

static void listen_to_syncs(void) {
  struct sock_filter steps[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog filter = {sizeof steps / sizeof *steps, steps};
  // Signals do not interrupt a real sync either.
  unsigned flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
  if (listener < 0) err(1, "this needs Linux 5.19 or later with seccomp");
}

static void *hold(void *unused) {
  for (;;) {
    struct seccomp_notif call = {0};
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
      if (errno == EINTR || errno == ENOENT) continue;
      err(1, "cannot take a sync");
    }
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    long ns = now.tv_nsec + delay_ns;
    struct held_sync held = {call.id, {now.tv_sec + ns / 1000000000, ns % 1000000000}};
    if (write(queue[1], &held, sizeof held) != sizeof held) err(1, "cannot hold a sync");
  }
}

static void *release(void *unused) {
  struct held_sync held;
  while (read(queue[0], &held, sizeof held) == sizeof held) {
    clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &held.until, NULL);
    struct seccomp_notif_resp answer = {.id = held.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    // It fails if the caller has ended.
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer);
  }
  err(1, "cannot release a sync");
}

static void pass_on(int number) { kill(command, number); }

int main(int count, char **arguments) {
  if (count < 3) errx(2, "give milliseconds and a command");
  delay_ns = atol(arguments[1]) * 1000000;
  listen_to_syncs();
  if (pipe2(queue, O_CLOEXEC) != 0 || (command = fork()) < 0) err(1, "cannot start");
  if (command == 0) {
    execvp(arguments[2], arguments + 2);
    err(1, "cannot start %s", arguments[2]);
  }
  // The command gets Ctrl-C from the terminal, and still syncs while it ends.
  signal(SIGINT, SIG_IGN);
  signal(SIGTERM, pass_on);
  pthread_t thread;
  if (pthread_create(&thread, NULL, hold, NULL) || pthread_create(&thread, NULL, release, NULL)) errx(1, "no thread");
  int status;
  if (waitpid(command, &status, 0) < 0) err(1, "cannot wait");
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
