#pragma once

#include <cstdint>
#include <string>
#include <string_view>

class DcmItem;

struct SampleRange {
  int32_t low, high;
};

// How the samples lie in a native frame.
struct PixelFormat {
  size_t rows = 0, columns = 0, samples = 0, bitsAllocated = 0, bitsStored = 0;
  bool isSigned = false, isPlanar = false;

  // Refuses attributes that describe no image.
  static PixelFormat of(DcmItem& item);

  size_t frameBits() const { return rows * columns * samples * bitsAllocated; }
  size_t frameBytes() const { return (frameBits() + 7) / 8; }

  // In samples: where a row of one component starts, and how far its values are apart.
  size_t start(size_t component, size_t row) const {
    return isPlanar ? (component * rows + row) * columns : row * columns * samples + component;
  }
  size_t step() const { return isPlanar ? 1 : samples; }

  // These move a row of one component, and refuse samples of other than 8, 16 or 32 bits.
  void getRow(std::string_view frame, size_t component, size_t row, int32_t* values) const;
  // Only the lowest `precision` bits count. Code streams often disagree with the attributes about the sign.
  void putRow(std::string& frame, size_t component, size_t row, const int32_t* values, size_t precision) const;

  SampleRange rangeOf(std::string_view frame) const;
  std::string interleaved(std::string_view frame) const;
  // The frame in a format that has the same rows, columns and samples.
  std::string converted(std::string_view frame, const PixelFormat& target, size_t precision) const;
};
