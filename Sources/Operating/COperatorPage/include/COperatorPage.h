#pragma once
#include "CPageFiles.h"

/// The file of the operator's page that is served at `path`, or NULL.
const PageFile *_Nullable operator_page_file(const char *_Nonnull path);
