// Short forms of DCMTK's calls.
#pragma once

#include <dcmtk/dcmdata/dcdeftag.h>
#include <dcmtk/dcmdata/dcelem.h>
#include <dcmtk/dcmdata/dcitem.h>

#include <string>
#include <string_view>
#include <vector>

// In one pass. DCMTK's access by number walks a list each time.
template <typename Child>
std::vector<Child*> childrenOf(DcmObject& parent) {
  std::vector<Child*> children;
  for (DcmObject* child = nullptr; (child = parent.nextInContainer(child));) {
    children.push_back(static_cast<Child*>(child));
  }
  return children;
}

inline std::vector<DcmElement*> elementsOf(DcmItem& item) { return childrenOf<DcmElement>(item); }

// None unless the element is a sequence.
inline std::vector<DcmItem*> itemsOf(DcmElement& element) { return childrenOf<DcmItem>(element); }

// These give null, an empty text or the fallback for an attribute that is absent.
DcmElement* findElement(DcmItem& item, const DcmTagKey& tag);
std::string findText(DcmItem& item, const DcmTagKey& tag);
unsigned findNumber(DcmItem& item, const DcmTagKey& tag, unsigned fallback = 0);

// The value in little endian, as long as the element lives. Empty for sequences and compressed pixels.
std::string_view bytesOf(DcmElement& element);

// Eight hexadecimal digits.
std::string digitsOf(const DcmTagKey& tag);
