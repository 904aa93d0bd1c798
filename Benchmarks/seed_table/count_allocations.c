// Counts a process's allocations under LD_PRELOAD, in the file $ALLOCATION_COUNTS/PID. It needs glibc.
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../../Tests/CAllocations/wrappers.h"

static _Atomic uint64_t before_start;
static _Atomic uint64_t *count = &before_start;

__attribute__((constructor)) static void start(void) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%d", getenv("ALLOCATION_COUNTS"), getpid());
  int file = open(path, O_RDWR | O_CREAT, 0600);
  if (file < 0 || ftruncate(file, sizeof *count) != 0) abort();
  void *mapped = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) abort();
  close(file);
  count = mapped;
}

static void count_allocation(void) { ++*count; }
