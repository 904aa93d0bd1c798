#pragma once

#include <dcmtk/dcmdata/dcvr.h>

#include <optional>

#include "metadata/character_set.h"

// The members of an attribute's JSON array "Value", with commas between them. Nothing for a binary VR.
std::optional<std::string> jsonValues(DcmEVR vr, std::string_view bytes, const CharacterSet& characters);
