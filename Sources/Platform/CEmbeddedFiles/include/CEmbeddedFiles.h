#pragma once

/// A text file that is part of the binary. A list of them ends with an entry that has no path.
typedef struct {
  const char *_Nullable path;
  const unsigned char *_Nonnull text;
} EmbeddedFile;

/// These two enclose an `#embed` line, which no macro can hold.
#define BEGIN_FILE(path) {path, (const unsigned char[]){
#define END_FILE , 0}},

/// The YAML files of the folder `Cluster`.
extern const EmbeddedFile *_Nonnull const cluster_files;
