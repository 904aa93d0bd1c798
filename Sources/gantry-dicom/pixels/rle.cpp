#include <dcmtk/dcmdata/dcrledec.h>

#include "pixels/codecs.h"

namespace {

// PS3.5, G.5.
std::string_view segmentOf(std::string_view stream, size_t number, size_t count) {
  struct {
    uint32_t count, offsets[15];
  } header;
  if (stream.copy(reinterpret_cast<char*>(&header), sizeof header) < sizeof header) throw damagedFrame();
  if (header.count != count || count > std::size(header.offsets)) throw mismatchedFrame();
  const size_t start = header.offsets[number], end = number + 1 < count ? header.offsets[number + 1] : stream.size();
  if (start > end || end > stream.size()) throw damagedFrame();
  return stream.substr(start, end - start);
}

}  // namespace

// DCMTK's codec for whole frames fills a cut segment with whatever is in memory, so we call its decoder of segments.
std::string decodeRLE(std::string_view stream, const PixelFormat& format) {
  if (format.bitsAllocated % 8 != 0) throw unsupported("RLE is supported only for samples of whole bytes");
  const size_t width = format.bitsAllocated / 8, count = format.samples * width, pixels = format.rows * format.columns;
  std::string frame(format.frameBytes(), 0);
  DcmRLEDecoder decoder(pixels);
  for (size_t number = 0; number < count; number++) {
    const auto segment = segmentOf(stream, number, count);
    decoder.clear();
    // Padding makes this call fail, so only the size counts.
    decoder.decompress(const_cast<char*>(segment.data()), segment.size());
    if (decoder.size() != pixels) throw damagedFrame();
    const auto* bytes = static_cast<const char*>(decoder.getOutputBuffer());
    // The highest byte's segment comes first.
    char* first = &frame[format.start(number / width, 0) * width + width - 1 - number % width];
    for (size_t at = 0, gap = format.step() * width; at < pixels; at++) first[at * gap] = bytes[at];
  }
  return frame;
}
