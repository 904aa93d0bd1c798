#include "metadata/metadata.h"

#include <dcmtk/ofstd/ofstd.h>

#include <charconv>

#include "metadata/values.h"
#include "pixels/image.h"
#include "text.h"

namespace {

constexpr size_t inlineBytesMax = 1024;

void appendItem(DcmItem& item, CharacterSet characters, const std::string& path, std::string& json);

void appendSequence(DcmElement& sequence, const CharacterSet& characters, const std::string& path, std::string& json) {
  const auto items = itemsOf(sequence);
  for (size_t at = 0; at < items.size(); at++) {
    json += at == 0 ? R"(,"Value":[)" : ",";
    appendItem(*items[at], characters, path + "/" + std::to_string(at) + "/", json);
  }
  if (!items.empty()) json += ']';
}

void appendValue(DcmElement& element, const CharacterSet& characters, const std::string& path, std::string& json) {
  if (element.ident() == EVR_SQ) return appendSequence(element, characters, path, json);
  if (element.getLengthField() == 0) return;
  const auto bytes = bytesOf(element);
  if (const auto values = jsonValues(DcmVR(element.getVR()).getValidEVR(), bytes, characters)) {
    if (!values->empty()) json.append(R"(,"Value":[)").append(*values) += ']';
  } else if (isPixelData(element.getTag()) || bytes.size() > inlineBytesMax) {
    json.append(R"(,"BulkDataURI":")").append(path) += '"';
  } else {
    OFString letters;
    OFStandard::encodeBase64(reinterpret_cast<const Uint8*>(bytes.data()), bytes.size(), letters);
    json.append(R"(,"InlineBinary":")").append(letters) += '"';
  }
}

void appendItem(DcmItem& item, CharacterSet characters, const std::string& path, std::string& json) {
  if (auto* own = findElement(item, DCM_SpecificCharacterSet)) characters = CharacterSet(bytesOf(*own));
  json += '{';
  for (auto* element : elementsOf(item)) {
    const std::string tag = digitsOf(element->getTag());
    if (json.back() != '{') json += ',';
    json.append("\"").append(tag).append(R"(":{"vr":")").append(DcmVR(element->getVR()).getValidVRName()) += '"';
    appendValue(*element, characters, path + tag, json);
    json += '}';
  }
  json += '}';
}

std::optional<uint32_t> numberIn(std::string_view digits, int base) {
  uint32_t number = 0;
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), number, base);
  return error == std::errc() && end == digits.end() ? std::optional(number) : std::nullopt;
}

}  // namespace

std::string metadataOf(DcmItem& set) {
  std::string json;
  appendItem(set, CharacterSet(), "", json);
  return json;
}

DcmElement* elementAt(DcmItem& set, std::string_view path) {
  const auto steps = split(path, '/');
  DcmItem* item = &set;
  for (size_t at = 0; at < steps.size(); at += 2) {
    const auto tag = numberIn(steps[at], 16);
    auto* element = tag ? findElement(*item, DcmTagKey(*tag >> 16, *tag & 0xFFFF)) : nullptr;
    if (!element || at + 1 == steps.size()) return element;
    const auto items = itemsOf(*element);
    const auto number = numberIn(steps[at + 1], 10);
    if (!number || *number >= items.size()) break;
    item = items[*number];
  }
  return nullptr;
}
