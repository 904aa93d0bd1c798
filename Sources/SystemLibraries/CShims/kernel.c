#define _GNU_SOURCE
#include "CShims.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

// A call that waits would take the file's error with it, and the sync would then miss the error.
void gantry_begin_writeback(int descriptor) { sync_file_range(descriptor, 0, 0, SYNC_FILE_RANGE_WRITE); }

// The first version of the kernel's struct sched_attr. glibc declares it only since 2.41.
struct scheduling {
  uint32_t size, policy;
  uint64_t flags;
  int32_t nice;
  uint32_t priority;
  uint64_t runtime, deadline, period;
};

void gantry_prefer_short_turns(void) {
  struct scheduling own = {0};
  if (syscall(SYS_sched_getattr, 0, &own, sizeof own, 0) != 0 || own.policy != SCHED_OTHER) return;
  // Nanoseconds: the least that the kernel takes.
  own.runtime = 100000;
  syscall(SYS_sched_setattr, 0, &own, 0);
}
