#include "metadata/character_set.h"

#include <iconv.h>

#include <algorithm>
#include <map>

#include "refusal.h"
#include "text.h"

struct CodeTable {
  // `upper` is for bytes above 127. `whole` allows no escape sequences. The others are for the lower bytes.
  enum Use { upper, whole, ascii, kanji, rareKanji };

  // How its defined terms end, without spaces and signs.
  std::string_view term;
  std::string_view escape;
  const char* encoding;
  Use use = upper;
};

namespace {

constexpr char escape = '\x1B';
constexpr std::string_view replacement("\xFD\xFF\0\0", 4);

// PS3.3, C.12.1.1.2.
constexpr CodeTable latin1 = {"IR100", "-A", "ISO-8859-1"};
constexpr CodeTable ascii = {"IR6", "(B", "ASCII", CodeTable::ascii};
constexpr CodeTable tables[] = {
    latin1,
    ascii,
    {"IR101", "-B", "ISO-8859-2"},
    {"IR109", "-C", "ISO-8859-3"},
    {"IR110", "-D", "ISO-8859-4"},
    {"IR144", "-L", "ISO-8859-5"},
    {"IR127", "-G", "ISO-8859-6"},
    {"IR126", "-F", "ISO-8859-7"},
    {"IR138", "-H", "ISO-8859-8"},
    {"IR148", "-M", "ISO-8859-9"},
    {"IR166", "-T", "ISO-8859-11"},
    {"IR203", "-b", "ISO-8859-15"},
    {"IR13", ")I", "CP932"},
    {"IR149", "$)C", "CP949"},
    {"IR58", "$)A", "GBK"},
    {"IR14", "(J", "ASCII", CodeTable::ascii},
    {"IR87", "$B", "EUC-JP", CodeTable::kanji},
    {"IR159", "$(D", "EUC-JP", CodeTable::rareKanji},
    {"IR192", "", "UTF-8", CodeTable::whole},
    {"GB18030", "", "GB18030", CodeTable::whole},
    {"GBK", "", "GBK", CodeTable::whole},
};

bool isUpper(char byte) { return byte & 0x80; }

const CodeTable* tableOfTerm(std::string_view term) {
  std::string name;
  for (const unsigned char letter : term) {
    if (std::isalnum(letter)) name += std::toupper(letter);
  }
  for (const auto& table : tables) {
    if (name.size() >= table.term.size() && name.substr(name.size() - table.term.size()) == table.term) return &table;
  }
  return nullptr;
}

const CodeTable* tableOfEscape(std::string_view text) {
  if (text[0] != escape) return nullptr;
  for (const auto& table : tables) {
    if (!table.escape.empty() && startsWith(text.substr(1), table.escape)) return &table;
  }
  return nullptr;
}

std::string convert(std::string_view text, const char* from, const char* to) {
  static std::map<std::string_view, iconv_t> converters;
  iconv_t& converter = converters[from];
  if (!converter) converter = iconv_open(to, from);
  if (converter == iconv_t(-1)) throw unsupported("the server's iconv lacks the file's character set");
  std::string result(text.size() * 4, 0);
  char *input = const_cast<char*>(text.data()), *output = result.data();
  size_t left = text.size(), room = result.size();
  for (; iconv(converter, &input, &left, &output, &room) == size_t(-1) && left > 0; input++, left--) {
    const size_t count = replacement.copy(output, room);
    output += count;
    room -= count;
  }
  result.resize(output - result.data());
  return result;
}

// The way through UTF-32 keeps out what glibc takes for UTF-8 beyond Unicode.
std::string decode(std::string_view text, const char* encoding) {
  return convert(convert(text, encoding, "UTF-32LE"), "UTF-32LE", "UTF-8");
}

// iconv knows both tables of kanji as parts of EUC-JP.
std::string decodeKanji(std::string_view pair, const CodeTable& table) {
  std::string bytes = table.use == CodeTable::rareKanji ? "\x8F" : "";
  for (const char byte : pair) bytes += byte | 0x80;
  return decode(bytes, table.encoding);
}

}  // namespace

CharacterSet::CharacterSet(std::string_view terms) {
  for (const auto term : split(terms, '\\')) {
    const auto* table = tableOfTerm(term);
    if (!table || (table->use != CodeTable::upper && table->use != CodeTable::whole)) continue;
    initial = table;
    returnsToInitial = term.data() == terms.data();
    return;
  }
}

std::string CharacterSet::toUTF8(std::string_view text, std::string_view delimiters) const {
  const bool allowsEscapes = !initial || initial->use != CodeTable::whole;
  if (allowsEscapes && text.find(escape) != text.npos) return followEscapes(text, delimiters);
  if (std::none_of(text.begin(), text.end(), isUpper)) return std::string(text);
  if (initial) return decode(text, initial->encoding);
  return decode(text, "UTF-8") == text ? std::string(text) : decode(text, latin1.encoding);
}

std::string CharacterSet::followEscapes(std::string_view text, std::string_view delimiters) const {
  const CodeTable *lower = &ascii, *upper = initial ? initial : &latin1;
  std::string result;
  for (size_t count; !text.empty(); text.remove_prefix(count)) {
    if (const auto* table = tableOfEscape(text)) {
      count = 1 + table->escape.size();
      (table->use == CodeTable::upper ? upper : lower) = table;
    } else if (isUpper(text[0])) {
      count = std::find_if_not(text.begin(), text.end(), isUpper) - text.begin();
      result += decode(text.substr(0, count), upper->encoding);
    } else if (lower->use != CodeTable::ascii && text[0] > ' ') {
      count = std::min<size_t>(2, text.size());
      result += decodeKanji(text.substr(0, count), *lower);
    } else {
      count = 1;
      result += text[0];
      if (text[0] >= ' ' && delimiters.find(text[0]) == delimiters.npos) continue;
      lower = &ascii;
      if (returnsToInitial) upper = initial;
    }
  }
  return result;
}
