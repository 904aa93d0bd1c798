#include "pixels/fragments.h"

#include <dcmtk/dcmdata/dcpixel.h>
#include <dcmtk/dcmdata/dcpixseq.h>
#include <dcmtk/dcmdata/dcpxitem.h>

#include "elements.h"
#include "pixels/codecs.h"
#include "text.h"

using namespace std::string_view_literals;

namespace {

// Some devices leave a few stray bytes after the end marker.
constexpr size_t strayBytesMax = 64;

// DCMTK pads a fragment of odd length, which would put a zero into the middle of its frame.
struct Unpadded : DcmElement {
  static std::string_view bytes(DcmElement& item) {
    return bytesOf(item).substr(0, (item.*&Unpadded::getTransferredBytes)());
  }
};

DcmPixelSequence* sequenceOf(DcmElement& element) {
  auto* pixels = dynamic_cast<DcmPixelData*>(&element);
  if (!pixels) return nullptr;
  E_TransferSyntax encoding = EXS_Unknown;
  const DcmRepresentationParameter* parameter = nullptr;
  DcmPixelSequence* sequence = nullptr;
  pixels->getOriginalRepresentationKey(encoding, parameter);
  pixels->getEncapsulatedRepresentation(encoding, parameter, sequence);
  return sequence;
}

// Of JPEG, JPEG 2000 or its JP2 wrapper.
bool hasStartMarker(std::string_view bytes) {
  return startsWith(bytes, "\xFF\xD8") || startsWith(bytes, "\xFF\x4F\xFF\x51") || startsWith(bytes, "\0\0\0\x0CjP"sv);
}

bool hasEndMarker(std::string_view bytes) {
  const size_t end = bytes.find_last_not_of("\0\xFF"sv) + 1;
  return bytes.find("\xFF\xD9", end - std::min(end, strayBytesMax)) != bytes.npos;
}

}  // namespace

bool isEncapsulated(DcmElement& pixels) { return sequenceOf(pixels); }

std::vector<std::string_view> fragmentsOf(DcmElement& pixels) {
  const auto items = childrenOf<DcmElement>(*sequenceOf(pixels));
  std::vector<std::string_view> fragments;
  for (size_t at = 1; at < items.size(); at++) fragments.push_back(Unpadded::bytes(*items[at]));
  return fragments;
}

// Markers show where a frame starts, because the table of offsets may be empty.
std::vector<std::string> joinFragments(DcmElement& pixels, Compression compression, size_t frameCount) {
  if (compression == Compression::video) frameCount = 1;
  const bool hasMarkers = compression == Compression::jpeg || compression == Compression::jpeg2000;
  const bool isOneEach = frameCount > 1 || compression == Compression::rle;
  std::vector<std::string> streams;
  for (const auto bytes : fragmentsOf(pixels)) {
    if (bytes.empty()) continue;
    if (streams.empty() || (hasMarkers ? hasStartMarker(bytes) : isOneEach)) streams.emplace_back();
    streams.back() += bytes;
  }
  for (const auto& stream : streams) {
    if (hasMarkers && !(hasStartMarker(stream) && hasEndMarker(stream))) throw damagedFrame();
  }
  if (streams.size() != frameCount) throw damaged("the pixel data has more or fewer frames than NumberOfFrames says");
  return streams;
}

void putFragments(DcmItem& item, const std::vector<std::string>& streams, E_TransferSyntax encoding) {
  // Each container owns what it is given.
  auto* pixels = new DcmPixelData(DCM_PixelData);
  item.insert(pixels, true);
  auto* sequence = new DcmPixelSequence(DCM_PixelSequenceTag);
  pixels->putOriginalRepresentation(encoding, nullptr, sequence);
  auto* table = new DcmPixelItem(DCM_PixelItemTag);
  sequence->insert(table);
  DcmOffsetList sizes;
  for (const auto& stream : streams) {
    auto* bytes = reinterpret_cast<Uint8*>(const_cast<char*>(stream.data()));
    if (sequence->storeCompressedFrame(sizes, bytes, stream.size(), 0).bad()) throw std::bad_alloc();
  }
  if (!item.tagExists(DCM_ExtendedOffsetTable)) table->createOffsetTable(sizes);
}
