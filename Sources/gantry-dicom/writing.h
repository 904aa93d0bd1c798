// Writes DICOM into memory. Failures throw a Refusal.
#pragma once

#include <dcmtk/dcmdata/dcdatset.h>

#include <string>

// The preamble and the meta header. A data set in that transfer syntax, which DCMTK need not know, completes the file.
std::string fileHeader(const std::string& classUID, const std::string& instanceUID, const std::string& syntaxUID);

// Appends a data set or an element. Sequences and items get explicit lengths.
void appendEncoded(DcmObject& object, E_TransferSyntax syntax, std::string& bytes);
