#pragma once

#include <string>
#include <string_view>

struct CodeTable;

// What SpecificCharacterSet names. With glibc, DCMTK's converter lacks Japanese, and it stops at any wrong byte.
class CharacterSet {
 public:
  // Text in no known set counts as UTF-8 if it is valid as that, and otherwise as Latin-1.
  explicit CharacterSet(std::string_view terms = "");

  // Always valid UTF-8: a wrong byte becomes U+FFFD. A delimiter ends the effect of an escape sequence.
  std::string toUTF8(std::string_view text, std::string_view delimiters) const;

 private:
  std::string followEscapes(std::string_view text, std::string_view delimiters) const;

  // For bytes above 127 at the start of a value.
  const CodeTable* initial = nullptr;
  // False if the first term names no such table, and `initial` is only a guess from a later one.
  bool returnsToInitial = false;
};
