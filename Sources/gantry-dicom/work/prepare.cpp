#include <dcmtk/dcmdata/dcuid.h>

#include <utility>

#include "metadata/metadata.h"
#include "pixels/codecs.h"
#include "pixels/fragments.h"
#include "reading.h"
#include "text.h"
#include "work/layout.h"
#include "work/requests.h"

namespace {

// A file that is cut between two attributes is well formed. Only its class shows that more should follow.
void requireContent(DcmDataset& set) {
  const std::string classUID = findText(set, DCM_SOPClassUID);
  if (dcmIsImageStorageSOPClassUID(classUID.c_str()) && !set.tagExists(DCM_PixelRepresentation)) {
    throw damaged("the file is cut or incomplete: the image has no pixel data");
  }
  constexpr std::string_view reportClasses = "1.2.840.10008.5.1.4.1.1.88.";
  if (startsWith(classUID, reportClasses) && !set.tagExists(DCM_ValueType) && !set.tagExists(DCM_ContentSequence)) {
    throw damaged("the file is cut or incomplete: the report has no content");
  }
}

// What PS3.5 8.2.14 allows and OpenJPH can do, with no bytes beyond the frames.
bool suitsHTJ2K(DcmDataset& set, const Image& image) {
  const auto& [pixels, format, colour, frameCount] = image;
  const bool isPlain =
      format.samples == 1 && (colour == "MONOCHROME1" || colour == "MONOCHROME2" || colour == "PALETTE COLOR");
  const bool isColour = format.samples == 3 && (colour == "RGB" || colour == "YBR_FULL");
  const bool hasUsualBits = (format.bitsAllocated == 8 || format.bitsAllocated == 16) && format.bitsStored > 0 &&
                            format.bitsStored <= format.bitsAllocated &&
                            findNumber(set, DCM_HighBit) == format.bitsStored - 1;
  return (isPlain || isColour) && hasUsualBits && pixels->ident() == EVR_PixelData &&
         bytesOf(*pixels).size() <= format.frameBytes() * frameCount + 1 && !set.tagExists(DCM_ExtendedOffsetTable);
}

// Changes nothing unless every frame comes back exactly.
std::optional<Layout> compress(DcmDataset& set, const Image& image) {
  if (!suitsHTJ2K(set, image)) return std::nullopt;
  const bool isRGB = image.photometric == "RGB";
  const size_t size = image.format.frameBytes();
  std::vector<std::string> streams;
  std::vector<Layout::Summary> summaries;
  for (size_t index = 0; index < image.frameCount; index++) {
    const auto frame = bytesOf(*image.pixels).substr(index * size, size);
    summaries.push_back(Layout::Summary::of(frame, image.format));
    auto stream = encodeHTJ2K(frame, image.format, summaries.back().range, isRGB);
    if (!stream) return std::nullopt;
    streams.push_back(std::move(*stream));
  }
  if (isRGB) set.putAndInsertString(DCM_PhotometricInterpretation, "YBR_RCT");
  if (image.format.isPlanar) set.putAndInsertUint16(DCM_PlanarConfiguration, 0);
  const char* origin = image.pixels->getVR() == EVR_OB ? "OB" : "OW";
  Layout layout = placeStreams(set, streams, {losslessHTJ2KSyntax, origin, image.format});
  layout.summaries = std::move(summaries);
  return layout;
}

std::vector<std::string> checkedStreams(const Image& image, const std::string& syntax) {
  const Compression compression = compressionOf(syntax);
  if (compression == Compression::none) {
    throw damaged("the pixel data is compressed, but the meta header does not say how");
  }
  auto streams = joinFragments(*image.pixels, compression, image.frameCount);
  for (const auto& stream : streams) {
    if (compression == Compression::jpeg) checkJPEG(stream, image.format, syntax);
    if (compression == Compression::jpeg2000) checkJPEG2000(stream, image.format);
    if (compression == Compression::rle) decodeRLE(stream, image.format);
  }
  return streams;
}

size_t decodedBytes(const Image& image, const std::vector<DcmItem*>& icons) {
  size_t total = image.format.frameBytes() * image.frameCount;
  for (auto* icon : icons) total += std::min<size_t>(decodedBytes(Image::of(*icon).value(), {}), UINT32_MAX);
  return total;
}

Layout placePixels(DcmDataset& set, const std::string& syntax, size_t bytesMax) {
  const auto image = Image::of(set);
  const auto icons = compressedIconsOf(set);
  if (image && isEncapsulated(*image->pixels)) {
    if (compressionOf(syntax) != Compression::video) {
      requireAtMost(bytesMax, decodedBytes(*image, icons), "the decoded pixel data");
    }
    return placeStreams(set, checkedStreams(*image, syntax), {syntax, "kept", image->format});
  }
  if (!icons.empty()) throw unsupported("an icon is compressed, but the instance is not");
  if (!image) {
    requireContent(set);
    return {{explicitSyntax}};
  }
  const auto compressed = compress(set, *image);
  return compressed ? *compressed : placeNative(set, *image);
}

}  // namespace

Prepared prepare(std::string file, size_t bytesMax) {
  requireAtMost(bytesMax, file.size(), "the file");
  const auto [set, syntax] = readInstance(std::exchange(file, {}), bytesMax);
  Prepared result;
  result.metadata = metadataOf(*set);
  const Layout layout = placePixels(*set, syntax, bytesMax);
  result.file = fileOf(*set, layout.note.syntax);
  result.layout = layout.json(*set, result.file);
  return result;
}
