#pragma once

#include "pixels/image.h"
#include "work/note.h"

// Where the frames will lie in a stored file.
struct Layout {
  struct Range {
    size_t offset, length;
  };

  // Of a frame's pixels, as a decoder gives them.
  struct Summary {
    static Summary of(std::string_view frame, const PixelFormat& format);

    uint32_t checksum;
    SampleRange range;
  };

  Note note;
  // The attribute that holds the frames.
  DcmTagKey holder;
  // The frames lie in this many bytes at the end of that attribute, and their offsets count from there.
  size_t span = 0;
  std::vector<Range> frames;
  // Empty unless we compressed the frames.
  std::vector<Summary> summaries;

  std::string json(DcmItem& set, std::string_view file) const;
};

// Both change the data set so that each frame is one range of its file.
Layout placeStreams(DcmItem& set, const std::vector<std::string>& streams, const Note& note);
Layout placeNative(DcmItem& set, const Image& image);
