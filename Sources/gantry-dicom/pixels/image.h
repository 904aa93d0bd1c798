#pragma once

#include <optional>

#include "elements.h"
#include "pixels/format.h"

// The pixels of a data set or of an icon, with what its attributes say about them.
struct Image {
  // Of integers or of floats.
  DcmElement* pixels;
  PixelFormat format;
  std::string photometric;
  size_t frameCount;

  // Nothing if the item has no pixels. Refuses native pixels whose length contradicts the attributes.
  static std::optional<Image> of(DcmItem& item);

  // Fewer than the format's if colour is subsampled.
  size_t nativeFrameBits() const;
  // Frames of single bits follow each other without a gap.
  bool hasUnalignedFrames() const { return frameCount > 1 && nativeFrameBits() % 8 != 0; }
  // A copy that starts at a whole byte.
  std::string nativeFrame(size_t index) const;
};

bool isPixelData(const DcmTagKey& tag);

// Replaces the pixel data.
void putNativePixels(DcmItem& item, std::string_view bytes, DcmEVR vr);
