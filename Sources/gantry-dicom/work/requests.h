// The requests that have files of their own. README.md describes them all.
#pragma once

#include "work/stored_file.h"

struct Prepared {
  std::string layout, metadata, file;
};

// It takes the file, to free it once it is read.
Prepared prepare(std::string file, size_t bytesMax);

bool areSame(StoredFile first, StoredFile second);

// Frames count from 1. A bound of 0 is no bound.
std::string render(StoredFile file, size_t frame, const std::string& type, size_t widthMax, size_t heightMax);

// Call this before DCMTK reads anything.
void loadPublicDictionary();
std::string dictionaryLines();
