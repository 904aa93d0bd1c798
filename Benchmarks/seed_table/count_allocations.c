// Counts a process's allocations under LD_PRELOAD, in the file $ALLOCATION_COUNTS/PID. It needs glibc.
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

void *__libc_malloc(size_t), *__libc_calloc(size_t, size_t), *__libc_realloc(void *, size_t);
void *__libc_memalign(size_t, size_t);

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

void *malloc(size_t size) {
  ++*count;
  return __libc_malloc(size);
}

void *calloc(size_t number, size_t size) {
  ++*count;
  return __libc_calloc(number, size);
}

void *realloc(void *old, size_t size) {
  ++*count;
  return __libc_realloc(old, size);
}

int posix_memalign(void **result, size_t alignment, size_t size) {
  ++*count;
  *result = __libc_memalign(alignment, size);
  return *result ? 0 : ENOMEM;
}
