// Builds the files of made-up studies. A request has a description and pixels, and the answer has the file.
#include <dcmtk/dcmdata/dcdeftag.h>
#include <dcmtk/dcmdata/dcpath.h>
#include <dcmtk/dcmdata/dcuid.h>

#include <sstream>
#include <stdexcept>

#include "channel.h"
#include "modes.h"
#include "writing.h"

namespace {

void require(const OFCondition& result) {
  if (result.bad()) throw std::runtime_error("DCMTK refuses the description");
}

// Each line of the description is like `ContentSequence[0].ValueType=TEXT`.
std::string makeFile(const std::string& description, const std::string& pixels) {
  DcmDataset set;
  std::istringstream lines(description);
  for (std::string line; std::getline(lines, line);) require(DcmPathProcessor().applyPathWithValue(&set, line));
  if (!pixels.empty()) {
    const auto* words = reinterpret_cast<const Uint16*>(pixels.data());
    require(set.putAndInsertUint16Array(DCM_PixelData, words, pixels.size() / sizeof *words));
  }
  OFString classUID, instanceUID;
  require(set.findAndGetOFString(DCM_SOPClassUID, classUID));
  require(set.findAndGetOFString(DCM_SOPInstanceUID, instanceUID));
  std::string file = fileHeader(classUID, instanceUID, UID_LittleEndianExplicitTransferSyntax);
  appendEncoded(set, EXS_LittleEndianExplicit, file);
  return file;
}

}  // namespace

int runMake(const Arguments&) {
  while (true) {
    const Message request = receiveMessage();
    sendMessage({makeFile(request.at(0), request.at(1))});
  }
}
