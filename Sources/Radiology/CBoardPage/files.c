#include "CBoardPage.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const EmbeddedFile *const board_page_files = (const EmbeddedFile[]){
  BEGIN_FILE("index.html")
  #embed "page/index.html"
  END_FILE
  BEGIN_FILE("board.css")
  #embed "page/board.css"
  END_FILE
  BEGIN_FILE("icon.svg")
  #embed "page/icon.svg"
  END_FILE
  BEGIN_FILE("board.js")
  #embed "page/board.js"
  END_FILE
  BEGIN_FILE("server.js")
  #embed "page/server.js"
  END_FILE
  BEGIN_FILE("text.js")
  #embed "page/text.js"
  END_FILE
  BEGIN_FILE("orders.js")
  #embed "page/orders.js"
  END_FILE
  BEGIN_FILE("worklists.js")
  #embed "page/worklists.js"
  END_FILE
  BEGIN_FILE("timeline.js")
  #embed "page/timeline.js"
  END_FILE
  BEGIN_FILE("report.js")
  #embed "page/report.js"
  END_FILE
  BEGIN_FILE("clinical.js")
  #embed "page/clinical.js"
  END_FILE
  BEGIN_FILE("earlier.js")
  #embed "page/earlier.js"
  END_FILE
  BEGIN_FILE("documents.js")
  #embed "page/documents.js"
  END_FILE
  BEGIN_FILE("studies.js")
  #embed "page/studies.js"
  END_FILE
  BEGIN_FILE("previews.js")
  #embed "page/previews.js"
  END_FILE
  BEGIN_FILE("review.js")
  #embed "page/review.js"
  END_FILE
  BEGIN_FILE("doubts.js")
  #embed "page/doubts.js"
  END_FILE
  {0},
};
