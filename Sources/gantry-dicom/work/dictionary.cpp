#include <dcmtk/dcmdata/dcdicent.h>
#include <dcmtk/dcmdata/dcdict.h>

#include "text.h"
#include "work/requests.h"

// The default path lists the standard's dictionary first, and then one of private attributes. A wrong guess in that
// one would garble a value or refuse a file, while a UN keeps its bytes.
void loadPublicDictionary() {
  const std::string standard(split(DCM_DICT_DEFAULT_PATH, ':')[0]);
  setenv(DCM_DICT_ENVIRONMENT_VARIABLE, standard.c_str(), /*overwrite=*/false);
  if (!dcmDataDict.isDictionaryLoaded()) throw std::runtime_error("DCMTK's dicom.dic is missing; set DCMDICTPATH");
}

std::string dictionaryLines() {
  constexpr std::string_view retired = "RETIRED_";
  // Only the writer's view can be listed. This mode has one thread.
  DcmDataDictionary& dictionary = dcmDataDict.wrlock();
  dcmDataDict.wrunlock();
  std::string lines;
  for (auto at = dictionary.normalBegin(); at != dictionary.normalEnd(); ++at) {
    const DcmDictEntry& entry = **at;
    if (entry.getPrivateCreator() || entry.getEVR() == EVR_na) continue;
    std::string keyword = entry.getTagName();
    if (startsWith(keyword, retired)) keyword.erase(0, retired.size());
    const std::string most = entry.getVMMax() == DcmVariableVM ? "n" : std::to_string(entry.getVMMax());
    lines += digitsOf(entry) + " " + keyword + " " + entry.getVR().getValidVRName() + " " + most + "\n";
  }
  return lines;
}
