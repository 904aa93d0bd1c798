#include "CShims.h"

#include <string.h>

static uint32_t table[8][256];

// The processor works on three sums at once, so long inputs are cut into three lanes of this length.
enum { lane_bytes = 168 };

// What each byte of a sum becomes when one lane of zeros follows.
static uint32_t after_lane[4][256];

static uint32_t skip_lane(uint32_t crc) {
  return after_lane[0][crc & 0xFF] ^ after_lane[1][(crc >> 8) & 0xFF] ^ after_lane[2][(crc >> 16) & 0xFF] ^
         after_lane[3][crc >> 24];
}

// A checksum is linear, so single bits give all other entries.
static void fill_after_lane(void) {
  for (int place = 0; place < 4; place++)
    for (uint32_t bit = 1; bit < 256; bit <<= 1) {
      uint32_t crc = bit << (8 * place);
      for (int zero = 0; zero < lane_bytes; zero++) crc = (crc >> 8) ^ table[0][crc & 0xFF];
      for (uint32_t lower = 0; lower < bit; lower++) after_lane[place][bit | lower] = crc ^ after_lane[place][lower];
    }
}

__attribute__((constructor)) static void fill_table(void) {
  for (uint32_t byte = 0; byte < 256; byte++) {
    uint32_t crc = byte;
    for (int bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ (0x82F63B78u & (0u - (crc & 1u)));
    table[0][byte] = crc;
  }
  for (uint32_t byte = 0; byte < 256; byte++)
    for (int slice = 1; slice < 8; slice++)
      table[slice][byte] = (table[slice - 1][byte] >> 8) ^ table[0][table[slice - 1][byte] & 0xFF];
  fill_after_lane();
}

static uint32_t crc_portable(uint32_t crc, const uint8_t *bytes, size_t length) {
  while (length >= 8) {
    uint64_t word;
    memcpy(&word, bytes, 8);
    word ^= crc;
    crc = table[7][word & 0xFF] ^ table[6][(word >> 8) & 0xFF] ^ table[5][(word >> 16) & 0xFF] ^
          table[4][(word >> 24) & 0xFF] ^ table[3][(word >> 32) & 0xFF] ^ table[2][(word >> 40) & 0xFF] ^
          table[1][(word >> 48) & 0xFF] ^ table[0][word >> 56];
    bytes += 8;
    length -= 8;
  }
  while (length-- > 0) crc = (crc >> 8) ^ table[0][(crc ^ *bytes++) & 0xFF];
  return crc;
}

#if defined(__x86_64__)
#include <nmmintrin.h>

__attribute__((target("sse4.2"))) static uint32_t crc_hardware(uint32_t crc, const uint8_t *bytes, size_t length) {
  uint64_t wide = crc;
  for (; length >= 3 * lane_bytes; bytes += 3 * lane_bytes, length -= 3 * lane_bytes) {
    uint64_t second = 0, third = 0, words[3];
    for (size_t offset = 0; offset < lane_bytes; offset += 8) {
      for (int lane = 0; lane < 3; lane++) memcpy(&words[lane], bytes + lane * lane_bytes + offset, 8);
      wide = _mm_crc32_u64(wide, words[0]);
      second = _mm_crc32_u64(second, words[1]);
      third = _mm_crc32_u64(third, words[2]);
    }
    wide = skip_lane(skip_lane((uint32_t)wide) ^ (uint32_t)second) ^ (uint32_t)third;
  }
  while (length >= 8) {
    uint64_t word;
    memcpy(&word, bytes, 8);
    wide = _mm_crc32_u64(wide, word);
    bytes += 8;
    length -= 8;
  }
  crc = (uint32_t)wide;
  while (length-- > 0) crc = _mm_crc32_u8(crc, *bytes++);
  return crc;
}
#endif

uint32_t gantry_crc32c(uint32_t crc, const void *bytes, size_t length) {
  crc = ~crc;
#if defined(__x86_64__)
  if (__builtin_cpu_supports("sse4.2")) return ~crc_hardware(crc, bytes, length);
#endif
  return ~crc_portable(crc, bytes, length);
}
