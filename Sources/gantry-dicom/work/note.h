#pragma once

#include "pixels/format.h"

// What it takes to give back pixels as they were sent. Its text is a stored format: see README.md.
struct Note {
  // Of the stored file.
  std::string syntax;
  // "OB" or "OW" if we compressed native pixels of that VR.
  std::string origin = "kept";
  PixelFormat format;

  static Note parse(std::string text);
  std::string text() const;

  bool isOwnCompression() const { return origin != "kept"; }
};
