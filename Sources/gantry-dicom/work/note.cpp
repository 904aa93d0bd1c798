#include "work/note.h"

#include <algorithm>
#include <sstream>

#include "refusal.h"

namespace {

constexpr int version = 1;

}  // namespace

Note Note::parse(std::string text) {
  std::replace(text.begin(), text.end(), ',', ' ');
  std::istringstream words(text);
  Note note;
  int found = 0;
  auto& [rows, columns, samples, bitsAllocated, bitsStored, isSigned, isPlanar] = note.format;
  words >> found >> note.syntax >> note.origin >> rows >> columns >> samples >> bitsAllocated >> bitsStored >>
      isSigned >> isPlanar;
  if (!words || found != version) throw unsupported("the instance is stored in an unknown format; upgrade Gantry");
  return note;
}

std::string Note::text() const {
  std::string text = std::to_string(version) + "," + syntax + "," + origin;
  const auto& [rows, columns, samples, bitsAllocated, bitsStored, isSigned, isPlanar] = format;
  for (const size_t number : {rows, columns, samples, bitsAllocated, bitsStored, size_t(isSigned), size_t(isPlanar)}) {
    text += "," + std::to_string(number);
  }
  return text;
}
