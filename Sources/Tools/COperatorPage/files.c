#include "COperatorPage.h"
#include <string.h>

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char index_html[] = {
#embed "page/index.html"
};
static const unsigned char page_css[] = {
#embed "page/page.css"
};
static const unsigned char icon_svg[] = {
#embed "page/icon.svg"
};
static const unsigned char page_js[] = {
#embed "page/page.js"
};
static const unsigned char reading_js[] = {
#embed "page/reading.js"
};
static const unsigned char advice_js[] = {
#embed "page/advice.js"
};
static const unsigned char history_js[] = {
#embed "page/history.js"
};
static const unsigned char timeline_js[] = {
#embed "page/timeline.js"
};
static const unsigned char tables_js[] = {
#embed "page/tables.js"
};
static const unsigned char buttons_js[] = {
#embed "page/buttons.js"
};
static const unsigned char text_js[] = {
#embed "page/text.js"
};

#define ENTRY(path, type, bytes) {path, type "; charset=utf-8", bytes, sizeof bytes}

static const OperatorPageFile files[] = {
  ENTRY("/", "text/html", index_html),
  ENTRY("/page.css", "text/css", page_css),
  ENTRY("/icon.svg", "image/svg+xml", icon_svg),
  ENTRY("/page.js", "text/javascript", page_js),
  ENTRY("/reading.js", "text/javascript", reading_js),
  ENTRY("/advice.js", "text/javascript", advice_js),
  ENTRY("/history.js", "text/javascript", history_js),
  ENTRY("/timeline.js", "text/javascript", timeline_js),
  ENTRY("/tables.js", "text/javascript", tables_js),
  ENTRY("/buttons.js", "text/javascript", buttons_js),
  ENTRY("/text.js", "text/javascript", text_js),
};

const OperatorPageFile *operator_page_file(const char *path) {
  for (size_t index = 0; index < sizeof files / sizeof *files; index++) {
    if (strcmp(files[index].path, path) == 0) return &files[index];
  }
  return NULL;
}
