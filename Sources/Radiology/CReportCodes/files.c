#include "CReportCodes.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const EmbeddedFile *const report_code_files = (const EmbeddedFile[]){
  BEGIN_FILE("codes.csv")
  #embed "data/codes.csv"
  END_FILE
  BEGIN_FILE("cues.txt")
  #embed "data/cues.txt"
  END_FILE
  BEGIN_FILE("NOTICE")
  #embed "data/NOTICE"
  END_FILE
  {0},
};
