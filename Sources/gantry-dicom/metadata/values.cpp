#include "metadata/values.h"

#include <charconv>
#include <cmath>

#include "elements.h"
#include "text.h"

namespace {

// JavaScript would round a larger one (PS3.18, F.2.3.1).
constexpr double exactIntegerMax = (1LL << 53) - 1;

std::string jsonText(std::string_view text) {
  std::string json = "\"";
  for (const unsigned char byte : text) {
    if (byte < ' ') {
      json += {'\\', 'u', '0', '0', "01"[byte / 16], "0123456789abcdef"[byte % 16]};
      continue;
    }
    if (byte == '"' || byte == '\\') json += '\\';
    json += byte;
  }
  return json += '"';
}

std::string jsonName(std::string_view name) {
  std::string members;
  for (const std::string_view key : {"Alphabetic", "Ideographic", "Phonetic"}) {
    const auto group = key == "Phonetic" ? name : name.substr(0, name.find('='));
    if (!group.empty()) members += (members.empty() ? "" : ",") + jsonText(key) + ":" + jsonText(group);
    name.remove_prefix(std::min(name.size(), group.size() + 1));
  }
  return members.empty() ? "null" : "{" + members + "}";
}

// Keeps the digits, but JSON allows none of "+1", "01", ".5" and "5.". What is no number stays text.
std::string jsonDecimal(std::string_view text) {
  auto rest = text;
  const auto take = [&](std::string_view letters, size_t most = std::string_view::npos) {
    const auto taken = rest.substr(0, std::min(most, rest.find_first_not_of(letters)));
    rest.remove_prefix(taken.size());
    return std::string(taken);
  };
  constexpr std::string_view digits = "0123456789";
  take(" ");
  const auto sign = take("+-", 1), zeros = take("0"), whole = take(digits), point = take(".", 1),
             fraction = take(digits);
  const auto letter = take("eE", 1), powerSign = take("+-", letter.size()), power = take(digits);
  if (!rest.empty() || (zeros + whole + fraction).empty() || letter.empty() != power.empty()) return jsonText(text);
  return (sign == "-" ? sign : "") + (whole.empty() ? "0" : whole) + (fraction.empty() ? "" : point + fraction) +
         letter + powerSign + power;
}

template <typename Number>
std::string jsonNumber(Number number) {
  if (std::isnan(number)) return jsonText("NaN");
  if (std::isinf(number)) return jsonText(number > 0 ? "Infinity" : "-Infinity");
  char room[32];
  const std::string digits(room, std::to_chars(room, std::end(room), number).ptr);
  return std::is_integral_v<Number> && std::fabs(number) > exactIntegerMax ? jsonText(digits) : digits;
}

std::string jsonTag(uint32_t words) { return jsonText(digitsOf(DcmTagKey(words & 0xFFFF, words >> 16))); }

template <typename Number, auto toJSON = jsonNumber<Number>>
std::string numbers(std::string_view bytes) {
  std::string json;
  for (Number number; bytes.size() >= sizeof number; bytes.remove_prefix(sizeof number)) {
    bytes.copy(reinterpret_cast<char*>(&number), sizeof number);
    json.append(json.empty() ? "" : ",").append(toJSON(number));
  }
  return json;
}

std::string texts(std::string_view all, std::string (*toJSON)(std::string_view)) {
  std::string json;
  for (const auto padded : split(all, '\\')) {
    const auto text = withoutPadding(padded);
    json.append(json.empty() ? "" : ",").append(text.empty() ? "null" : toJSON(text));
  }
  return json == "null" ? "" : json;
}

// Text is split after its conversion, because half a character may look like a backslash.
std::string textValues(DcmEVR vr, std::string_view text, const CharacterSet& characters) {
  if (text.empty()) return "";
  if (vr == EVR_ST || vr == EVR_LT || vr == EVR_UT || vr == EVR_UR) return jsonText(characters.toUTF8(text, ""));
  if (vr == EVR_PN) return texts(characters.toUTF8(text, "\\^="), jsonName);
  return texts(characters.toUTF8(text, "\\"), vr == EVR_DS || vr == EVR_IS ? jsonDecimal : jsonText);
}

}  // namespace

std::optional<std::string> jsonValues(DcmEVR vr, std::string_view bytes, const CharacterSet& characters) {
  if (DcmVR(vr).isaString()) return textValues(vr, withoutPadding(bytes), characters);
  switch (vr) {
    case EVR_AT:
      return numbers<uint32_t, jsonTag>(bytes);
    case EVR_FL:
      return numbers<float, jsonNumber<double>>(bytes);
    case EVR_FD:
      return numbers<double>(bytes);
    case EVR_SS:
      return numbers<int16_t>(bytes);
    case EVR_US:
      return numbers<uint16_t>(bytes);
    case EVR_SL:
      return numbers<int32_t>(bytes);
    case EVR_UL:
      return numbers<uint32_t>(bytes);
    case EVR_SV:
      return numbers<int64_t>(bytes);
    case EVR_UV:
      return numbers<uint64_t>(bytes);
    default:
      return std::nullopt;
  }
}
