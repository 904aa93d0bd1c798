// Transfer syntaxes go by their UIDs, because this DCMTK does not know the newer ones.
#pragma once

#include <dcmtk/dcmdata/dcxfer.h>

#include <string>

constexpr char explicitSyntax[] = "1.2.840.10008.1.2.1";
constexpr char losslessHTJ2KSyntax[] = "1.2.840.10008.1.2.4.201";

// `jpeg` includes JPEG-LS, and `jpeg2000` includes HTJ2K. `video` and `other` are kept, but never decoded.
enum class Compression { none, jpeg, jpeg2000, rle, video, other };

// Refuses a syntax that it does not know.
Compression compressionOf(const std::string& syntax);

// A syntax that DCMTK knows, and that encodes attributes in the same way.
E_TransferSyntax encodingOf(const std::string& syntax);
