#pragma once
#include <stddef.h>

/// A file of the operator's page, embedded in the binary.
typedef struct {
  const char *_Nonnull path;
  const char *_Nonnull type;
  const unsigned char *_Nonnull bytes;
  size_t count;
} OperatorPageFile;

/// The file that is served at `path`, or NULL.
const OperatorPageFile *_Nullable operator_page_file(const char *_Nonnull path);
