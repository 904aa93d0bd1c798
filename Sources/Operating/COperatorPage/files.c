#include "COperatorPage.h"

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

static const PageFile files[] = {
  PAGE_FILE("/", "text/html", index_html),
  PAGE_FILE("/page.css", "text/css", page_css),
  PAGE_FILE("/icon.svg", "image/svg+xml", icon_svg),
  PAGE_FILE("/page.js", "text/javascript", page_js),
  PAGE_FILE("/reading.js", "text/javascript", reading_js),
  PAGE_FILE("/advice.js", "text/javascript", advice_js),
  PAGE_FILE("/history.js", "text/javascript", history_js),
  PAGE_FILE("/timeline.js", "text/javascript", timeline_js),
  PAGE_FILE("/tables.js", "text/javascript", tables_js),
  PAGE_FILE("/buttons.js", "text/javascript", buttons_js),
  PAGE_FILE("/text.js", "text/javascript", text_js),
};

const PageFile *operator_page_file(const char *path) {
  return page_file_among(files, sizeof files / sizeof *files, path);
}
