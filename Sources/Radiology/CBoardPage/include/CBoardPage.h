#pragma once
#include "CPageFiles.h"

/// The file of the board's page that is served at `path`, or NULL.
const PageFile *_Nullable board_page_file(const char *_Nonnull path);
