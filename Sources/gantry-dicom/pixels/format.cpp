#include "pixels/format.h"

#include <algorithm>

#include "elements.h"
#include "refusal.h"

namespace {

template <typename Body>
void withSampleType(const PixelFormat& format, Body body) {
  if (format.bitsAllocated == 8) return format.isSigned ? body(int8_t()) : body(uint8_t());
  if (format.bitsAllocated == 16) return format.isSigned ? body(int16_t()) : body(uint16_t());
  if (format.bitsAllocated == 32) return body(int32_t());
  throw unsupported("samples of this size cannot be decoded; ask for the stored transfer syntax");
}

size_t findSize(DcmItem& item, const DcmTagKey& tag, size_t most, unsigned fallback = 0) {
  const size_t size = findNumber(item, tag, fallback);
  if (size == 0 || size > most) throw damaged(std::string(DcmTag(tag).getTagName()) + " is missing or impossible");
  return size;
}

}  // namespace

PixelFormat PixelFormat::of(DcmItem& item) {
  PixelFormat format;
  format.rows = findSize(item, DCM_Rows, UINT16_MAX);
  format.columns = findSize(item, DCM_Columns, UINT16_MAX);
  format.samples = findSize(item, DCM_SamplesPerPixel, 4, 1);
  format.bitsAllocated = findSize(item, DCM_BitsAllocated, 64);
  format.bitsStored = findNumber(item, DCM_BitsStored, format.bitsAllocated);
  format.isSigned = findNumber(item, DCM_PixelRepresentation) == 1;
  format.isPlanar = format.samples > 1 && findNumber(item, DCM_PlanarConfiguration) == 1;
  return format;
}

void PixelFormat::getRow(std::string_view frame, size_t component, size_t row, int32_t* values) const {
  withSampleType(*this, [&](auto sample) {
    const auto* first = reinterpret_cast<const decltype(sample)*>(frame.data()) + start(component, row);
    for (size_t at = 0, count = columns, gap = step(); at < count; at++) values[at] = first[at * gap];
  });
}

void PixelFormat::putRow(std::string& frame, size_t component, size_t row, const int32_t* values,
                         size_t precision) const {
  withSampleType(*this, [&](auto sample) {
    const uint32_t mask = UINT32_MAX >> (32 - std::clamp<size_t>(precision, 1, 32));
    const uint32_t sign = isSigned ? mask / 2 + 1 : 0;
    auto* first = reinterpret_cast<decltype(sample)*>(frame.data()) + start(component, row);
    for (size_t at = 0, count = columns, gap = step(); at < count; at++) {
      first[at * gap] = ((values[at] & mask) ^ sign) - sign;
    }
  });
}

SampleRange PixelFormat::rangeOf(std::string_view frame) const {
  SampleRange range;
  withSampleType(*this, [&](auto sample) {
    const auto* values = reinterpret_cast<const decltype(sample)*>(frame.data());
    auto low = values[0], high = values[0];
    for (size_t at = 0; at < frame.size() / sizeof sample; at++) {
      low = std::min(low, values[at]);
      high = std::max(high, values[at]);
    }
    range = {low, high};
  });
  return range;
}

std::string PixelFormat::interleaved(std::string_view frame) const {
  PixelFormat target = *this;
  target.isPlanar = false;
  return isPlanar ? converted(frame, target, bitsAllocated) : std::string(frame);
}

std::string PixelFormat::converted(std::string_view frame, const PixelFormat& target, size_t precision) const {
  std::string result(target.frameBytes(), 0);
  std::vector<int32_t> values(columns);
  for (size_t row = 0; row < rows; row++) {
    for (size_t component = 0; component < samples; component++) {
      getRow(frame, component, row, values.data());
      target.putRow(result, component, row, values.data(), precision);
    }
  }
  return result;
}
