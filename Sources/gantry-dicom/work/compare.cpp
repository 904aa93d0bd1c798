#include <dcmtk/dcmdata/dcsequen.h>

#include <algorithm>

#include "pixels/fragments.h"
#include "reading.h"
#include "refusal.h"
#include "text.h"
#include "work/requests.h"

namespace {

// A private sequence that came without its VR.
struct UnknownSequence : DcmSequenceOfItems {
  explicit UnknownSequence(DcmElement& element)
      : DcmSequenceOfItems(DcmTag(element.getTag(), EVR_SQ), element.getLengthField()) {}
};

bool areSameItems(DcmItem* first, DcmItem* second);

template <typename Child>
bool areAllSame(const std::vector<Child*>& first, const std::vector<Child*>& second, bool (*areSame)(Child*, Child*)) {
  return std::equal(first.begin(), first.end(), second.begin(), second.end(), areSame);
}

bool isSameSequence(DcmElement& sequence, DcmElement& other) {
  if (bytesOf(other).empty()) return areAllSame(itemsOf(sequence), itemsOf(other), areSameItems);
  UnknownSequence parsed(other);
  return readWhole(parsed, bytesOf(other), EXS_LittleEndianImplicit) && isSameSequence(sequence, parsed);
}

// VRs do not count, because implicit encoding loses them.
bool areSameElements(DcmElement* first, DcmElement* second) {
  if (first->getTag() != second->getTag() || isEncapsulated(*first) != isEncapsulated(*second)) return false;
  if (first->ident() == EVR_SQ) return isSameSequence(*first, *second);
  if (second->ident() == EVR_SQ) return isSameSequence(*second, *first);
  if (isEncapsulated(*first)) return fragmentsOf(*first) == fragmentsOf(*second);
  if (first->isaString() || second->isaString()) {
    return withoutPadding(bytesOf(*first)) == withoutPadding(bytesOf(*second));
  }
  return bytesOf(*first) == bytesOf(*second);
}

std::vector<DcmElement*> contentOf(DcmItem& item) {
  std::vector<DcmElement*> content;
  for (auto* element : elementsOf(item)) {
    if (element->getETag() != 0 && element->getTag() != DCM_DataSetTrailingPadding) content.push_back(element);
  }
  return content;
}

bool areSameItems(DcmItem* first, DcmItem* second) {
  return areAllSame(contentOf(*first), contentOf(*second), areSameElements);
}

// A change of the transfer syntax may interleave the colours, and drop what follows the last frame.
void makeComparable(StoredFile& file) {
  file.unpack();
  const auto image = Image::of(*file.set);
  if (!image || image->nativeFrameBits() != image->format.frameBits()) return;
  std::string pixels;
  for (size_t at = 0; at < image->frameCount; at++) pixels += image->format.interleaved(image->nativeFrame(at));
  putNativePixels(*file.set, pixels, EVR_OW);
  file.set->findAndDeleteElement(DCM_PlanarConfiguration);
}

}  // namespace

bool areSame(StoredFile first, StoredFile second) {
  if (first.note.syntax == second.note.syntax && areSameItems(first.set.get(), second.set.get())) return true;
  try {
    makeComparable(first);
    makeComparable(second);
  } catch (const Refusal&) {
    // Pixels that we cannot decode equal only their own code streams.
    return false;
  }
  return areSameItems(first.set.get(), second.set.get());
}
