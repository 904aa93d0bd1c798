#include "normalising.h"

#include <dcmtk/dcmdata/dcdatset.h>

#include <algorithm>

#include "elements.h"
#include "refusal.h"

namespace {

constexpr int depthMax = 64;

void makeSigned(DcmElement& element, DcmItem& item) {
  const auto bytes = bytesOf(element);
  item.putAndInsertSint16Array(DcmTag(element.getTag(), EVR_SS), reinterpret_cast<const Sint16*>(bytes.data()),
                               bytes.size() / 2);
}

void normaliseItem(DcmItem& item, bool isSigned, int depth) {
  if (depth > depthMax) throw tooLarge("the sequences are nested too deeply");
  isSigned = findNumber(item, DCM_PixelRepresentation, isSigned);
  for (auto* element : elementsOf(item)) {
    const bool isEnvelope = depth == 0 && (element->getGTag() == 0 || element->getGTag() == 2);
    if (isEnvelope || element->getETag() == 0) {
      delete item.remove(element);
    } else if (element->getVR() == EVR_xs && isSigned) {
      makeSigned(*element, item);
    } else if (element->getVR() == EVR_ox || element->getVR() == EVR_px) {
      element->setVR(EVR_OW);
    } else {
      for (auto* child : itemsOf(*element)) normaliseItem(*child, isSigned, depth + 1);
    }
  }
}

// DCMTK swaps the bytes of each word. In a wider sample the words need swapping too, as pydicom reads them.
void swapWideSamples(DcmDataset& set) {
  const size_t width = findNumber(set, DCM_BitsAllocated) / 16;
  auto* pixels = findElement(set, DCM_PixelData);
  Uint16* words = nullptr;
  if (width < 2 || !pixels || bytesOf(*pixels).empty() || pixels->getUint16Array(words).bad()) return;
  const size_t count = pixels->getLengthField() / 2;
  for (size_t at = 0; at + width <= count; at += width) std::reverse(words + at, words + at + width);
}

}  // namespace

void normalise(DcmDataset& set) {
  normaliseItem(set, false, 0);
  if (set.getOriginalXfer() == EXS_BigEndianExplicit) swapWideSamples(set);
}
