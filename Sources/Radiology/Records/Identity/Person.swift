/// What tells two people apart, whatever their numbers say.
struct Person {
  /// For each part, whether both have the same. Nil if one of them lacks it.
  struct Likeness {
    let family: Bool?
    let given: Bool?
    let born: Bool?

    var agreements: Int { [family, given, born].count { $0 == true } }
    var differences: Int { [family, given, born].count { $0 == false } }

    /// Only the family name may differ. Twins differ in their given names, and a parent and a child in their births.
    var isSame: Bool { given != false && born != false && (family != false || agreements > 0) }
  }

  private let family: String?
  private let given: String?
  let born: String?

  init(family: String? = nil, given: String? = nil, born: String? = nil) {
    func letters(_ name: String?) -> String? {
      let kept = name?.lowercased().filter { $0.isLetter || $0.isNumber }
      return kept == "" ? nil : kept
    }
    (self.family, self.given, self.born) = (letters(family), letters(given), born == "" ? nil : born)
  }

  init(_ profile: Entity<some PersonSchema>) {
    self.init(family: profile.lastName, given: profile.firstName, born: profile.dateOfBirth)
  }

  func likeness(to profile: Patient) -> Likeness {
    let other = Person(profile)
    func same(_ one: String?, _ two: String?) -> Bool? { one == nil || two == nil ? nil : one == two }
    return Likeness(family: same(family, other.family), given: same(given, other.given), born: same(born, other.born))
  }

  var hasName: Bool { family ?? given != nil }

  /// Whether a device may write the patient's name so. With an equal date of birth, `MUELLER` and `MULLER` are `Müller`.
  func spellsName(of profile: Patient) -> Bool {
    let other = Person(profile)
    let parts = [other.family ?? "", other.given ?? ""]
    if given == nil, [parts.joined(), parts.reversed().joined()].contains(family ?? "") { return true }
    return [(family, other.family), (given, other.given)].allSatisfy { own, known in
      guard let own, let known, own != known else { return true }
      return born != nil && born == other.born && Self.spells(Array(own), known)
    }
  }

  private static func spells(_ written: [Character], _ name: String) -> Bool {
    name.reduce(Set([0])) { ends, letter in
      Set(
        spellings(of: letter).flatMap { text in
          ends.filter { written[$0...].starts(with: text) }.map { $0 + text.count }
        })
    }.contains(written.count)
  }

  /// A Latin letter beyond ASCII may be lost, or become its plain letter: alone, twice, or with an `e`.
  private static func spellings(of letter: Character) -> [String] {
    guard !letter.isASCII, let words = letter.unicodeScalars.first?.properties.name?.split(separator: " "),
      words.first == "LATIN", let plain = words.prefix(while: { $0 != "WITH" }).last?.lowercased()
    else { return [String(letter)] }
    return [String(letter), "", plain, plain + plain, plain + "e"]
  }

  /// Whether the patient has had this name. Senders may keep an old one for long.
  func isKnown(to profile: Patient) -> Bool { profile.otherNames.contains(mark(in: profile)) }

  /// Notes this name, unless it is the patient's present one.
  func note(in profile: Patient) {
    let likeness = likeness(to: profile)
    guard likeness.family == false || likeness.given == false, !isKnown(to: profile) else { return }
    profile.otherNames = profile.otherNames.suffix(RecordLimits.otherNamesMax - 1) + [mark(in: profile)]
  }

  /// A short digest, since residency rules for names do not know this attribute.
  private func mark(in profile: Patient) -> NameMark {
    NameMark([\.digest: String(RecordKey.digest([profile.patientID, family ?? "", given ?? ""]).prefix(6))])
  }
}
