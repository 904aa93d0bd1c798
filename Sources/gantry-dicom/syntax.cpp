#include "syntax.h"

#include <dcmtk/dcmdata/dcuid.h>

#include "refusal.h"
#include "text.h"

Compression compressionOf(const std::string& syntax) {
  for (const char* native : {explicitSyntax, UID_LittleEndianImplicitTransferSyntax,
                             UID_BigEndianExplicitTransferSyntax, UID_DeflatedExplicitVRLittleEndianTransferSyntax}) {
    if (syntax == native) return Compression::none;
  }
  if (syntax == UID_RLELosslessTransferSyntax) return Compression::rle;
  // The numbers are those of PS3.6, table A-1.
  constexpr std::string_view family = "1.2.840.10008.1.2.4.";
  const bool isUID = syntax.size() <= 64 && syntax.find_first_not_of("0123456789.") == syntax.npos;
  const long number = isUID && startsWith(syntax, family) ? std::strtol(&syntax[family.size()], nullptr, 10) : 0;
  const auto isIn = [&](long first, long last) { return first <= number && number <= last; };
  if (isIn(50, 81)) return Compression::jpeg;
  if (isIn(90, 91) || isIn(201, 203)) return Compression::jpeg2000;
  if (isIn(100, 108)) return Compression::video;
  if (isIn(110, 112)) return Compression::other;
  throw unsupported("the transfer syntax is not supported; send the file in explicit VR little endian");
}

E_TransferSyntax encodingOf(const std::string& syntax) {
  if (compressionOf(syntax) != Compression::none) return EXS_JPEG2000;
  const E_TransferSyntax known = DcmXfer(syntax.c_str()).getXfer();
  return known == EXS_DeflatedLittleEndianExplicit ? EXS_LittleEndianExplicit : known;
}
