#pragma once
#include <stddef.h>

/// A file of a web page, embedded in the binary.
typedef struct {
  const char *_Nonnull path;
  const char *_Nonnull type;
  const unsigned char *_Nonnull bytes;
  size_t count;
} PageFile;

/// Initialises a `PageFile`. `bytes` must be an array, not a pointer.
#define PAGE_FILE(path, type, bytes) {path, type "; charset=utf-8", bytes, sizeof bytes}

/// The one of `count` files that is served at `path`, or NULL.
const PageFile *_Nullable page_file_among(const PageFile *_Nonnull files, size_t count, const char *_Nonnull path);
