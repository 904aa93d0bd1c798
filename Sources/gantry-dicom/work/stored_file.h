#pragma once

#include <dcmtk/dcmdata/dcdatset.h>

#include <memory>

#include "pixels/image.h"
#include "work/note.h"

// A file that `prepare` made, on its way back to native pixels.
struct StoredFile {
  StoredFile(const std::string& noteText, std::string_view bytes);

  // Makes all pixels native, also those of icons.
  void unpack();
  // One frame's native pixels. Afterwards the attributes describe them.
  std::string takeFrame(const Image& image, size_t index);

  Note note;
  std::unique_ptr<DcmDataset> set;
};

std::string decodeFrame(std::string_view stored, const Note& note);

// The items within sequences that have compressed pixels.
std::vector<DcmItem*> compressedIconsOf(DcmItem& item);

// With its preamble and its meta header.
std::string fileOf(DcmDataset& set, const std::string& syntax);
