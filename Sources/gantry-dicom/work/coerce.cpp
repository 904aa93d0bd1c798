#include <dcmtk/dcmdata/dcsequen.h>

#include <algorithm>

#include "metadata/character_set.h"
#include "refusal.h"
#include "work/requests.h"

namespace {

constexpr char unicode[] = "ISO_IR 192";

void require(const OFCondition& result) {
  if (result.bad()) throw damaged("the attributes cannot be replaced");
}

// Private attributes without a VR keep their bytes.
void convertToUnicode(DcmItem& item, CharacterSet characters) {
  if (auto* own = findElement(item, DCM_SpecificCharacterSet)) {
    characters = CharacterSet(bytesOf(*own));
    require(item.putAndInsertString(DCM_SpecificCharacterSet, unicode));
  }
  for (auto* element : elementsOf(item)) {
    for (auto* child : itemsOf(*element)) convertToUnicode(*child, characters);
    const DcmEVR vr = element->ident();
    if (!element->isLeaf() || !DcmVR(vr).isAffectedBySpecificCharacterSet()) continue;
    const bool isProse = vr == EVR_LT || vr == EVR_ST || vr == EVR_UT;
    const std::string text = characters.toUTF8(bytesOf(*element), vr == EVR_PN ? "\\^=" : isProse ? "" : "\\");
    require(element->putString(text.data(), text.size()));
  }
}

bool isASCII(const Replacement& replacement) {
  return std::none_of(replacement.text.begin(), replacement.text.end(), [](char byte) { return byte & 0x80; });
}

// An attribute that was absent is noted without a value.
void keepOriginal(DcmItem& set, const DcmTag& tag, DcmItem& originals) {
  auto* old = findElement(set, tag);
  require(old ? originals.insert(static_cast<DcmElement*>(old->clone()), true) : originals.insertEmptyElement(tag));
}

// PS3.3, C.12.1.1.9. Earlier items stay.
DcmItem& addModification(DcmItem& set, const std::string& time) {
  constexpr long append = -2;
  DcmItem *modification = nullptr, *originals = nullptr;
  require(set.findOrCreateSequenceItem(DCM_OriginalAttributesSequence, modification, append));
  require(modification->findOrCreateSequenceItem(DCM_ModifiedAttributesSequence, originals));
  require(modification->putAndInsertString(DCM_AttributeModificationDateTime, time.c_str()));
  require(modification->putAndInsertString(DCM_ModifyingSystem, "Gantry"));
  require(modification->insertEmptyElement(DCM_SourceOfPreviousValues));
  require(modification->putAndInsertString(DCM_ReasonForTheAttributeModification, "COERCE"));
  return *originals;
}

void allowTexts(DcmDataset& set, const std::vector<Replacement>& replacements) {
  if (findText(set, DCM_SpecificCharacterSet) != unicode &&
      !std::all_of(replacements.begin(), replacements.end(), isASCII)) {
    convertToUnicode(set, CharacterSet());
    require(set.putAndInsertString(DCM_SpecificCharacterSet, unicode));
  }
}

DcmTagKey keyOf(const std::string& digits) {
  const unsigned long number = std::stoul(digits, nullptr, 16);
  return DcmTagKey(number >> 16, number & 0xFFFF);
}

}  // namespace

void edit(DcmDataset& set, const std::vector<Replacement>& replacements) {
  allowTexts(set, replacements);
  for (const auto& [digits, vr, text] : replacements) {
    set.findAndDeleteElement(keyOf(digits));
    if (vr.empty()) continue;
    const DcmTag tag(keyOf(digits), DcmVR(vr.c_str()));
    require(text.empty() ? set.insertEmptyElement(tag) : set.putAndInsertString(tag, text.c_str()));
  }
}

void coerce(DcmDataset& set, const std::string& time, const std::vector<Replacement>& replacements) {
  allowTexts(set, replacements);
  DcmItem& originals = addModification(set, time);
  for (const auto& [digits, vr, text] : replacements) {
    const DcmTag tag(keyOf(digits), DcmVR(vr.c_str()));
    keepOriginal(set, tag, originals);
    // A number means little without its issuer.
    if (tag == DCM_PatientID && set.tagExists(DCM_IssuerOfPatientID))
      keepOriginal(set, DCM_IssuerOfPatientID, originals);
    if (!text.empty()) {
      require(set.putAndInsertOFStringArray(tag, text));
    } else if (vr == "SQ" || vr == "UN") {
      set.findAndDeleteElement(tag);
    } else {
      require(set.insertEmptyElement(tag));
    }
  }
}
