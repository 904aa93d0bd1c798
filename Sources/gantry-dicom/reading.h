// Reads DICOM from memory. Failures throw a Refusal.
#pragma once

#include <dcmtk/dcmdata/dcdatset.h>

#include <memory>
#include <string>
#include <string_view>

struct Instance {
  std::unique_ptr<DcmDataset> set;
  // The UID of the transfer syntax.
  std::string syntax;
};

// The file may lack its preamble or its meta header. The bound is for a deflated data set.
Instance readInstance(std::string_view file, size_t bytesMax);

// Whether the bytes are exactly one such object.
bool readWhole(DcmObject& object, std::string_view bytes, E_TransferSyntax encoding);
