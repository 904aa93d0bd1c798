#include "work/layout.h"

#include <zlib.h>

#include "pixels/fragments.h"

namespace {

// Before each fragment, and after the last one.
constexpr size_t itemHeaderBytes = 8;

// Readers ignore the padding at the end of a data set, so it can hold a copy of each frame at a whole byte.
DcmElement* putAlignedCopies(DcmItem& set, const Image& image) {
  std::string copies;
  for (size_t index = 0; index < image.frameCount; index++) copies += image.nativeFrame(index);
  const auto* bytes = reinterpret_cast<const Uint8*>(copies.data());
  if (set.putAndInsertUint8Array(DCM_DataSetTrailingPadding, bytes, copies.size()).bad()) throw std::bad_alloc();
  return findElement(set, DCM_DataSetTrailingPadding);
}

uint32_t checksumOf(std::string_view bytes) {
  return crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size());
}

template <typename... Numbers>
std::string jsonArray(size_t first, Numbers... others) {
  return "[" + std::to_string(first) + (("," + std::to_string(others)) + ...) + "]";
}

}  // namespace

Layout::Summary Layout::Summary::of(std::string_view frame, const PixelFormat& format) {
  return {format.isPlanar ? checksumOf(format.interleaved(frame)) : checksumOf(frame), format.rangeOf(frame)};
}

Layout placeStreams(DcmItem& set, const std::vector<std::string>& streams, const Note& note) {
  putFragments(set, streams, encodingOf(note.syntax));
  Layout layout{note, DCM_PixelData};
  for (const auto& stream : streams) {
    layout.frames.push_back({layout.span, stream.size() + stream.size() % 2});
    layout.span += layout.frames.back().length + itemHeaderBytes;
  }
  return layout;
}

Layout placeNative(DcmItem& set, const Image& image) {
  auto* holder = image.hasUnalignedFrames() ? putAlignedCopies(set, image) : image.pixels;
  Layout layout{{explicitSyntax, "kept", image.format}, holder->getTag(), bytesOf(*holder).size()};
  const size_t length = (image.nativeFrameBits() + 7) / 8;
  for (size_t index = 0; index < image.frameCount; index++) layout.frames.push_back({index * length, length});
  return layout;
}

std::string Layout::json(DcmItem& set, std::string_view file) const {
  size_t start = file.size() - span;
  for (auto* element : elementsOf(set)) {
    if (element->getTag() > holder) start -= element->calcElementLength(encodingOf(note.syntax), EET_ExplicitLength);
  }
  std::string ranges;
  for (size_t at = 0; at < frames.size(); at++) {
    const size_t offset = start + frames[at].offset, length = frames[at].length;
    if (at > 0) ranges += ',';
    if (summaries.empty()) {
      ranges += jsonArray(offset, length, checksumOf(file.substr(offset, length)));
    } else {
      ranges += jsonArray(offset, length, summaries[at].checksum, summaries[at].range.low, summaries[at].range.high);
    }
  }
  return R"({"syntax":")" + note.syntax + R"(","frames":[)" + ranges + R"(],"note":")" + note.text() + R"("})";
}
