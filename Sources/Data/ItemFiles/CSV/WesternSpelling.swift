/// Tells Windows-1252 from other encodings with one byte for a character. All of them can be read as Windows-1252, but
/// their letters then stand where no western language has them: `Jiří` gives `Jiøí`, and `José` from a Mac gives `JosŽ`.
struct WesternSpelling {
  /// Encodings that have other letters for the same bytes. A character is evidence only about those in which it differs.
  private enum Rival: Int, CaseIterable { case eastern, turkish, macOrDOS, otherScript }

  /// So many characters in usual places excuse one in an odd place, such as a rare name.
  private static let usualPerOdd = 20
  private static let vowels = "aeiouyáéíóúäöü"
  /// The accents of one language, as people list them. Other words of accents alone are short words of another script.
  private static let alphabets = ["äöüß", "æøåäö", "àâçéèêëù", "áéíóúýñþð"]

  /// For each rival. Below zero, the text is more likely in that encoding.
  private var credit = Rival.allCases.map { _ in 0 }

  var isDoubtful: Bool { credit.contains { $0 < 0 } }

  /// - Parameter text: as Windows-1252 gives it.
  mutating func add(_ text: [UInt16]) {
    for index in text.indices where text[index] >= 0x80 {
      let place = Place(text: text, index: index)
      count(.eastern, Self.hasSignForLetter(at: place) ? false : Self.isUsualBesideEastern(place))
      count(.turkish, Self.isUsualBesideTurkish(place))
      count(.macOrDOS, Self.isUsualBesideMacOrDOS(place))
      count(.otherScript, Self.isLatinWord(place))
    }
  }

  /// Whether a word has a sign where Polish, Slovak or Romanian have a letter. No other text excuses that.
  static func hasSignForLetter(_ text: [UInt16]) -> Bool {
    text.indices.contains { text[$0] >= 0x80 && hasSignForLetter(at: Place(text: text, index: $0)) }
  }

  private mutating func count(_ rival: Rival, _ isUsual: Bool?) {
    if let isUsual { credit[rival.rawValue] += isUsual ? 1 : -Self.usualPerOdd }
  }

  private static func hasSignForLetter(at place: Place) -> Bool {
    switch place[0] {
    case "£", "¥", "¯", "¼", "¾":
      place.has(1, vowels + "¹ê") && place.isLetter(2) || place.isInWord && !place.has(1, "mkb")
    case "³", "¹", "¿", "¶": place.isInWord && !place.has(-1, "m")
    default: false
    }
  }

  /// Windows-1250 and ISO 8859-2. Nil if the character says nothing about them.
  private static func isUsualBesideEastern(_ place: Place) -> Bool? {
    let (followsVowel, precedesVowel, isLast) = (place.has(-1, vowels), place.has(1, vowels), !place.isLetter(1))
    switch place[0] {
    case "à", "å": return true
    case "è":
      if !place.isLetter(-1) { return isLast || place.has(1, "mrsv") }
      return !precedesVowel && !place.has(1, "k") && !place.has(-1, isLast ? "aeiáí" : "aeáí")
    case "ê": return !place.has(-1, "ijz") && !place.has(1, "bdgkz")
    case "ì", "ù": return isLast
    case "ò": return !place.has(-1, "aeouáí") && !place.has(1, "aáeok")
    case "ø":
      if place.has(1, "ry") { return true }
      return !place.has(-1, "aeiouáí") && !place.has(1, "aáéíou") && !(place.has(-1, "p") && precedesVowel)
    case "æ": return !place.has(1, "aiou") && (!followsVowel || place.isLetter(1) && !precedesVowel)
    case "ñ": return precedesVowel || place.isAlone
    case "õ": return place.has(1, "e")
    case "û": return place.has(-1, "ao") || place.has(1, "clmnrt") && place.has(-1, "bflmqrs") || place.has(-1, "d")
    case "ã": return place.has(1, "eo") || (isLast || place.has(1, "s")) && place.has(-1, "çhlmnsuv")
    case "œ": return place.has(1, "deinstu") || place.has(-1, "c") || place.isAlone
    case "ï": return followsVowel || place.isAlone
    case "º", "ª": return followsVowel || place.isSmall(1) && place.isLetter(2) && !place.followsDigit ? false : nil
    case "³": return followsVowel || place.isSmall(1) && place.isLetter(2) ? false : nil
    case "£": return followsVowel && place.isCapital(-1) ? false : nil
    case "¹", "¾": return place.isSmall(1) && place.isLetter(2) || place.has(-1, "áí") ? false : nil
    case "±" where place.precedes("sd"): return nil
    case "©", "®", "±", "¦": return place.isSmall(1) && place.isSmall(2) ? false : nil
    default: return nil
    }
  }

  /// Windows-1254 and the Baltic Windows-1257. They have their own letters in place of the Icelandic ones.
  private static func isUsualBesideTurkish(_ place: Place) -> Bool? {
    switch place[0] {
    case "á", "é", "í", "ó", "ú": true
    case "ð" where place.precedes("ur") && place.has(-1, "au") && place.isLetter(-2): true
    case "ð": place.has(-1, "fgráéíóúýæ") || place.has(-2, "aefgr") || place.isNear("áéíóú")
    case "þ": place.has(1, "oöræ") || place.precedes("ing") || place.isNear("áéíóú")
    case "ý": place.has(-1, "kn") && !place.isLetter(1) || place.isNear("áéíóúšž")
    case "ë": place.isLetter(-1) && !place.has(-1, vowels) && !place.has(-3, "o") ? false : nil
    default: nil
    }
  }

  /// Mac Roman and the code pages of DOS have their letters where Windows-1252 has punctuation.
  private static func isUsualBesideMacOrDOS(_ place: Place) -> Bool? {
    let touchesSmall = place.isSmall(-1) || place.isSmall(1)
    switch place[0] {
    case "ÿ": return !place.isCapital(0) || !touchesSmall && place.has(-1, vowels)
    case "š", "ž", "œ", "õ", "ò", "ó", "æ":
      if place.isCapital(0), place.isLetter(-1), touchesSmall { return false }
      return place[0] != "š" || place.has(-1, vowels) || place.has(1, vowels) || !place.isLetter(-1)
    case "ƒ", "ˆ", "˜", "‡": return !touchesSmall
    case "‚", "„", "¡", "¿", "¢", "¤", "§": return !place.isLetter(-1)
    case "†", "‰", "‹", "›", "“", "”", "•", "™", "¨", "¸": return !(place.isInWord && place.isSmall(1))
    case "€": return !place.isSmall(1) || !place.isSmall(3) || place.has(1, "u")
    case "ç": return !place.isLetter(1) || place.has(1, vowels + "ãõàâèòû") || place.isLetter(-1)
    case "á" where place.precedes("ez"): return true
    case "á": return !place.has(1, "e") && !(place.has(-1, "ei") && place.has(-2, "ei"))
    case "‘": return !place.isSmall(1) || !place.isLetter(-1) || place.has(1, vowels + "hst")
    case "’":
      // An apostrophe follows a short word, as in `dell’arte`, or has a short ending after it.
      return !place.isSmall(-1) || !place.isSmall(1) || !place.isLetter(-2) || place.has(-1, "lnu")
        || place.has(1, "dhlmrstvè") || place.has(-2, "s")
    case "–": return !(place.has(-1, vowels) && place.isLetter(-2) && place.has(1, "aeo") && !place.isLetter(3))
    case "—":
      let followsInitial = place.isCapital(-1) && !place.isLetter(-2) && !place.has(-1, vowels)
      return !(followsInitial && place.isSmall(1)) && !(place.isInWord && place.has(1, "n") && !place.isLetter(2))
    default: return place.isLetter(0) ? true : nil
    }
  }

  private static func isLatinWord(_ place: Place) -> Bool? {
    guard place.isLetter(0), !place.isAlone else { return nil }
    guard !place.isLetter(-1) else { return place[-1].isASCII ? true : nil }
    let word = (0..<4).prefix(while: place.isLetter)
    return word.contains { place[$0].isASCII } || alphabets.contains { set in word.allSatisfy { place.has($0, set) } }
  }
}

/// A character with its neighbours. Offsets count from it, and spaces surround the text.
private struct Place {
  let text: [UInt16]
  let index: Int

  /// A capital is given as its small letter.
  subscript(offset: Int) -> Unicode.Scalar {
    let unit = unit(offset)
    let small = !isCapital(offset) ? unit : unit == 0x178 ? 0xFF : unit + (unit < 0x100 ? 0x20 : 1)
    return Unicode.Scalar(small) ?? " "
  }

  var isAlone: Bool { !isLetter(-1) && !isLetter(1) }
  var isInWord: Bool { isLetter(-1) && isLetter(1) }
  var followsDigit: Bool { has(-1, "0123456789") }

  func has(_ offset: Int, _ letters: String) -> Bool { letters.unicodeScalars.contains(self[offset]) }
  func precedes(_ letters: String) -> Bool {
    letters.unicodeScalars.enumerated().allSatisfy { self[$0.offset + 1] == $0.element }
  }

  func isNear(_ letters: String) -> Bool { (-24...24).contains { has($0, letters) } }
  func isLetter(_ offset: Int) -> Bool { isSmall(offset) || isCapital(offset) }

  func isSmall(_ offset: Int) -> Bool {
    switch unit(offset) {
    case 0x61...0x7A, 0xDF...0xF6, 0xF8...0xFF, 0x153, 0x161, 0x17E: true
    default: false
    }
  }

  func isCapital(_ offset: Int) -> Bool {
    switch unit(offset) {
    case 0x41...0x5A, 0xC0...0xD6, 0xD8...0xDE, 0x152, 0x160, 0x178, 0x17D: true
    default: false
    }
  }

  private func unit(_ offset: Int) -> UInt16 { text.indices.contains(index + offset) ? text[index + offset] : 0x20 }
}
