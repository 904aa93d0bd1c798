// Encapsulated pixel data (PS3.5, A.4).
#pragma once

#include <vector>

#include "syntax.h"

class DcmElement;
class DcmItem;

bool isEncapsulated(DcmElement& pixels);

// As they were read, without the table of offsets.
std::vector<std::string_view> fragmentsOf(DcmElement& pixels);

// The code stream of each frame, or one for a video. Refuses a wrong count, and a stream that lacks its end marker.
std::vector<std::string> joinFragments(DcmElement& pixels, Compression compression, size_t frameCount);

// Replaces the pixel data by one fragment for each stream, padded to an even length.
void putFragments(DcmItem& item, const std::vector<std::string>& streams, E_TransferSyntax encoding);
