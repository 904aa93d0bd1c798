#pragma once
#include "CEmbeddedFiles.h"

extern const EmbeddedFile *_Nonnull const operator_page_files;
