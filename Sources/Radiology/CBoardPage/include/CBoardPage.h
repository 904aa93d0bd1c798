#pragma once
#include "CEmbeddedFiles.h"

extern const EmbeddedFile *_Nonnull const board_page_files;
