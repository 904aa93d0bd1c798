#include <dcmtk/dcmimgle/dcmimage.h>
// These need the header above.
#include <dcmtk/dcmimage/dipipng.h>
#include <dcmtk/dcmimage/diregist.h>
#include <dcmtk/dcmjpeg/dipijpeg.h>

#include <cmath>

#include "refusal.h"
#include "work/requests.h"

namespace {

constexpr unsigned jpegQuality = 90;

// An enhanced image has its window and its scale in functional groups. DCMTK looks for them at the top.
void liftFunctionalGroups(DcmDataset& set, const DcmTagKey& sequence, size_t index) {
  DcmItem *groups = nullptr, *group = nullptr;
  if (set.findAndGetSequenceItem(sequence, groups, index).bad()) return;
  for (const auto& tag : {DCM_FrameVOILUTSequence, DCM_PixelValueTransformationSequence}) {
    if (groups->findAndGetSequenceItem(tag, group).bad()) continue;
    for (const auto& key :
         {DCM_WindowCenter, DCM_WindowWidth, DCM_VOILUTFunction, DCM_RescaleSlope, DCM_RescaleIntercept}) {
      group->findAndInsertCopyOfElement(key, &set);
    }
  }
}

// DCMTK draws only integers, so the range of the floats is spread over a byte.
template <typename Float>
std::string quantise(DcmDataset& set, std::string_view frame) {
  const auto* values = reinterpret_cast<const Float*>(frame.data());
  std::string bytes(frame.size() / sizeof(Float), 0);
  double low = INFINITY, high = -INFINITY;
  for (size_t at = 0; at < bytes.size(); at++) {
    if (!std::isfinite(values[at])) continue;
    low = std::fmin(low, values[at]);
    high = std::fmax(high, values[at]);
  }
  for (size_t at = 0; at < bytes.size(); at++) {
    const double share = (values[at] - low) / (high - low);
    if (std::isfinite(share)) bytes[at] = std::lround(share * UINT8_MAX);
  }
  for (const auto& [tag, number] :
       {std::pair(DCM_BitsAllocated, 8), {DCM_BitsStored, 8}, {DCM_HighBit, 7}, {DCM_PixelRepresentation, 0}}) {
    set.putAndInsertUint16(tag, number);
  }
  set.findAndDeleteElement(DCM_WindowCenter);
  return bytes;
}

void keepOnlyFrame(StoredFile& file, size_t index) {
  DcmDataset& set = *file.set;
  const auto image = Image::of(set);
  if (!image || index >= image->frameCount) throw unsupported("the instance has no such frame");
  std::string frame = file.takeFrame(*image, index);
  liftFunctionalGroups(set, DCM_SharedFunctionalGroupsSequence, 0);
  liftFunctionalGroups(set, DCM_PerFrameFunctionalGroupsSequence, index);
  if (image->pixels->getTag() == DCM_FloatPixelData) frame = quantise<float>(set, frame);
  if (image->pixels->getTag() == DCM_DoubleFloatPixelData) frame = quantise<double>(set, frame);
  putNativePixels(set, frame, EVR_OW);
}

std::string written(DicomImage& picture, const DiPluginFormat& format) {
  std::string bytes;
  cookie_io_functions_t calls = {};
  calls.write = [](void* target, const char* start, size_t count) -> ssize_t {
    static_cast<std::string*>(target)->append(start, count);
    return count;
  };
  std::unique_ptr<FILE, int (*)(FILE*)> file(fopencookie(&bytes, "w", calls), std::fclose);
  if (!file || !picture.writePluginFormat(&format, file.get())) throw unsupported("this image cannot be drawn");
  file.reset();
  return bytes;
}

std::string encoded(DicomImage& picture, const std::string& type) {
  if (type == "image/png") {
    DiPNGPlugin png;
    png.setInterlaceType(E_pngInterlaceNone);
    png.setMetainfoType(E_pngNoMetainfo);
    return written(picture, png);
  }
  if (type != "image/jpeg") throw unsupported("ask for image/jpeg or image/png");
  DiJPEGPlugin jpeg;
  jpeg.setQuality(jpegQuality);
  return written(picture, jpeg);
}

}  // namespace

std::string render(StoredFile file, size_t frame, const std::string& type, size_t widthMax, size_t heightMax) {
  keepOnlyFrame(file, frame - 1);
  DicomImage picture(file.set.get(), EXS_LittleEndianExplicit);
  if (picture.getStatus() != EIS_Normal) throw unsupported("this image cannot be drawn");
  picture.hideAllOverlays();
  if (picture.isMonochrome() && !picture.setWindow(0) && !picture.setVoiLut(0)) picture.setMinMaxWindow();
  const double width = picture.getWidth(), height = picture.getHeight();
  const double scale = std::min(widthMax ? widthMax / width : 1, heightMax ? heightMax / height : 1);
  if (scale >= 1) return encoded(picture, type);
  const auto scaled = [&](double side) -> unsigned long { return std::max(1L, std::lround(side * scale)); };
  const std::unique_ptr<DicomImage> small(picture.createScaledImage(scaled(width), scaled(height), /*interpolate=*/2));
  if (!small) throw unsupported("this image cannot be drawn");
  return encoded(*small, type);
}
