#include "CBoardPage.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char index_html[] = {
#embed "page/index.html"
};
static const unsigned char board_css[] = {
#embed "page/board.css"
};
static const unsigned char icon_svg[] = {
#embed "page/icon.svg"
};
static const unsigned char board_js[] = {
#embed "page/board.js"
};
static const unsigned char server_js[] = {
#embed "page/server.js"
};
static const unsigned char text_js[] = {
#embed "page/text.js"
};
static const unsigned char orders_js[] = {
#embed "page/orders.js"
};
static const unsigned char worklists_js[] = {
#embed "page/worklists.js"
};
static const unsigned char timeline_js[] = {
#embed "page/timeline.js"
};
static const unsigned char report_js[] = {
#embed "page/report.js"
};

static const PageFile files[] = {
  PAGE_FILE("/", "text/html", index_html),
  PAGE_FILE("/board.css", "text/css", board_css),
  PAGE_FILE("/icon.svg", "image/svg+xml", icon_svg),
  PAGE_FILE("/board.js", "text/javascript", board_js),
  PAGE_FILE("/server.js", "text/javascript", server_js),
  PAGE_FILE("/text.js", "text/javascript", text_js),
  PAGE_FILE("/orders.js", "text/javascript", orders_js),
  PAGE_FILE("/worklists.js", "text/javascript", worklists_js),
  PAGE_FILE("/timeline.js", "text/javascript", timeline_js),
  PAGE_FILE("/report.js", "text/javascript", report_js),
};

const PageFile *board_page_file(const char *path) {
  return page_file_among(files, sizeof files / sizeof *files, path);
}
