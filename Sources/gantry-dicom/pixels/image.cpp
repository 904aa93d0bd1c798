#include "pixels/image.h"

#include <dcmtk/dcmdata/dcpixel.h>

#include "pixels/fragments.h"
#include "refusal.h"

namespace {

constexpr int framesMax = 500'000;

size_t frameCountOf(DcmItem& item) {
  const long count = std::strtol(findText(item, DCM_NumberOfFrames).c_str(), nullptr, 10);
  if (count < 0) throw damaged("NumberOfFrames is negative");
  if (count > framesMax) throw tooLarge("the instance has more than " + std::to_string(framesMax) + " frames");
  return std::max(count, 1L);
}

void checkNativeLength(const Image& image) {
  const size_t length = bytesOf(*image.pixels).size(), expected = (image.nativeFrameBits() * image.frameCount + 7) / 8;
  if (length < expected) throw damaged("the pixel data is cut: it is shorter than the attributes say");
  if (length >= expected + expected % 2 + image.format.frameBytes()) {
    throw damaged("the pixel data has more frames than NumberOfFrames says");
  }
}

}  // namespace

bool isPixelData(const DcmTagKey& tag) {
  return tag == DCM_PixelData || tag == DCM_FloatPixelData || tag == DCM_DoubleFloatPixelData;
}

std::optional<Image> Image::of(DcmItem& item) {
  for (auto* element : elementsOf(item)) {
    if (!isPixelData(element->getTag()) || element->getLengthField() == 0) continue;
    Image image{element, PixelFormat::of(item), findText(item, DCM_PhotometricInterpretation), frameCountOf(item)};
    if (!isEncapsulated(*element)) checkNativeLength(image);
    return image;
  }
  return std::nullopt;
}

size_t Image::nativeFrameBits() const {
  // Some programs decode a JPEG and leave its 422 in the attribute, so the length decides.
  const bool isSubsampled = format.samples == 3 && photometric.find("_422") != photometric.npos &&
                            bytesOf(*pixels).size() < format.frameBytes() * frameCount;
  return isSubsampled ? format.frameBits() / 3 * 2 : format.frameBits();
}

std::string Image::nativeFrame(size_t index) const {
  const auto bytes = bytesOf(*pixels);
  const size_t bits = nativeFrameBits();
  if (bits % 8 == 0) return std::string(bytes.substr(index * bits / 8, bits / 8));
  std::string frame((bits + 7) / 8, 0);
  for (size_t to = 0, from = index * bits; to < bits; to++, from++) {
    frame[to / 8] |= (bytes[from / 8] >> from % 8 & 1) << to % 8;
  }
  return frame;
}

void putNativePixels(DcmItem& item, std::string_view bytes, DcmEVR vr) {
  auto pixels = std::make_unique<DcmPixelData>(DCM_PixelData);
  Uint16* words = nullptr;
  if (pixels->createUint16Array((bytes.size() + 1) / 2, words).bad()) throw std::bad_alloc();
  bytes.copy(reinterpret_cast<char*>(words), bytes.size());
  pixels->setVR(vr);
  item.insert(pixels.release(), true);
}
