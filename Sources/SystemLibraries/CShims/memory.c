#define _GNU_SOURCE
#include "CShims.h"
#include <string.h>

#if defined(__GLIBC__)
#include <malloc.h>
#endif

void gantry_keep_freed_memory(int kept_bytes, int own_block_bytes) {
#if defined(M_TRIM_THRESHOLD) && defined(M_MMAP_THRESHOLD)
  mallopt(M_TRIM_THRESHOLD, kept_bytes);
  mallopt(M_MMAP_THRESHOLD, own_block_bytes);
#endif
}

void gantry_return_freed_memory(void) {
#if defined(__GLIBC__)
  malloc_trim(0);
#endif
}

_Bool gantry_same(const void *left, const void *right, size_t length) {
  return length == 0 || memcmp(left, right, length) == 0;
}

long gantry_find(const void *bytes, size_t length, const void *part, size_t part_length) {
  if (part_length == 0) return 0;
  const char *found = memmem(bytes, length, part, part_length);
  return found ? found - (const char *)bytes : -1;
}
