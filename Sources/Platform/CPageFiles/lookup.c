#include "CPageFiles.h"
#include <string.h>

const PageFile *page_file_among(const PageFile *files, size_t count, const char *path) {
  for (size_t index = 0; index < count; index++) {
    if (strcmp(files[index].path, path) == 0) return &files[index];
  }
  return NULL;
}
