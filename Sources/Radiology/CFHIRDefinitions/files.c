#include "CFHIRDefinitions.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const EmbeddedFile *const fhir_definition_files = (const EmbeddedFile[]){
  BEGIN_FILE("types")
  #embed "r4/types.tsv"
  END_FILE
  BEGIN_FILE("elements")
  #embed "r4/elements.tsv"
  END_FILE
  BEGIN_FILE("codes")
  #embed "r4/codes.tsv"
  END_FILE
  BEGIN_FILE("invariants")
  #embed "r4/invariants.tsv"
  END_FILE
  BEGIN_FILE("parameters")
  #embed "r4/parameters.tsv"
  END_FILE
  BEGIN_FILE("compartments")
  #embed "r4/compartments.tsv"
  END_FILE
  {0},
};
