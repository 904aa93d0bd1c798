#include "elements.h"

#include <cstdio>

static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "values in memory are taken as little endian");

namespace {

// DCMTK's public calls either copy the value or depend on its VR.
struct ValueAccess : DcmElement {
  static void* of(DcmElement& element) { return (element.*&ValueAccess::getValue)(EBO_LittleEndian); }
};

}  // namespace

DcmElement* findElement(DcmItem& item, const DcmTagKey& tag) {
  DcmElement* element = nullptr;
  item.findAndGetElement(tag, element);
  return element;
}

std::string findText(DcmItem& item, const DcmTagKey& tag) {
  OFString text;
  item.findAndGetOFStringArray(tag, text);
  return text.c_str();  // Some devices pad with zeros.
}

unsigned findNumber(DcmItem& item, const DcmTagKey& tag, unsigned fallback) {
  long number = 0;
  return item.findAndGetLongInt(tag, number).good() ? number : fallback;
}

std::string_view bytesOf(DcmElement& element) {
  char* start = nullptr;
  Uint32 count = element.getLengthField();
  if (!element.isLeaf() || count == DCM_UndefinedLength) return "";
  if (element.isaString()) {
    element.getString(start, count);
  } else {
    start = static_cast<char*>(ValueAccess::of(element));
  }
  return start ? std::string_view(start, count) : "";
}

std::string digitsOf(const DcmTagKey& tag) {
  char digits[9];
  std::snprintf(digits, sizeof digits, "%04X%04X", tag.getGroup(), tag.getElement());
  return digits;
}
