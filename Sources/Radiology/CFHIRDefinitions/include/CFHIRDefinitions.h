#pragma once
#include "CEmbeddedFiles.h"

extern const EmbeddedFile *_Nonnull const fhir_definition_files;
