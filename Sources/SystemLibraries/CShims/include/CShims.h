#ifndef GANTRY_CSHIMS_H
#define GANTRY_CSHIMS_H

#include <stddef.h>
#include <stdint.h>

/// CRC-32C (Castagnoli, reflected polynomial 0x82F63B78) of `length` bytes, continued from `crc`.
/// Pass 0 to start. Uses the processor's instruction where it has one.
uint32_t gantry_crc32c(uint32_t crc, const void *bytes, size_t length);

/// Whether the first `length` bytes of both are equal.
_Bool gantry_same(const void *left, const void *right, size_t length);

/// Where `part` first occurs in `bytes`, or -1. Takes time in proportion to both lengths together, whatever they hold.
long gantry_find(const void *bytes, size_t length, const void *part, size_t part_length);

/// Lets glibc keep so many freed bytes, and take blocks below a size from what it keeps. Nothing with another library.
void gantry_keep_freed_memory(int kept_bytes, int own_block_bytes);

/// Has glibc return all free memory to the system. Allocations wait meanwhile. Does nothing with another library.
void gantry_return_freed_memory(void);

/// Begins to write a file's changed pages to its disk, and does not wait. Errors are left for the next sync to report.
void gantry_begin_writeback(int descriptor);

/// Asks Linux 6.12 or later to run the calling thread soon after it wakes, for short turns. Its share of the processor stays.
void gantry_prefer_short_turns(void);

#define GANTRY_SOCKET_CLOSED (-1)
#define GANTRY_SOCKET_MISSING (-2)
#define GANTRY_NO_SOCKET_LOOKUP (-3)

/// The uid of the TCP socket at `own` that is connected to `peer`, or one of the three values above. Both are a `sockaddr`
/// of one family. Never waits, and takes the same time however many sockets are open.
int64_t gantry_socket_owner(const void *own, const void *peer);

#endif
