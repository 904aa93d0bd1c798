#pragma once
#include "CEmbeddedFiles.h"

extern const EmbeddedFile *_Nonnull const report_code_files;
