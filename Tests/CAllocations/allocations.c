// This file replaces glibc's allocators, so only tests may link this target.
#include "CAllocations.h"
#include "wrappers.h"

// Another model may allocate at a thread's first access.
static _Thread_local long allocations __attribute__((tls_model("initial-exec")));

static void count_allocation(void) { allocations++; }

long gantry_allocations(void) { return allocations; }
