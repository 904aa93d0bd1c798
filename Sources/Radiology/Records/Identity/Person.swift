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

  init(_ profile: RecordItem) {
    self.init(family: profile["lastName"], given: profile["firstName"], born: profile["dateOfBirth"])
  }

  func likeness(to profile: RecordItem) -> Likeness {
    let other = Person(profile)
    func same(_ one: String?, _ two: String?) -> Bool? { one == nil || two == nil ? nil : one == two }
    return Likeness(family: same(family, other.family), given: same(given, other.given), born: same(born, other.born))
  }

  /// Whether the patient has had this name. Senders may keep an old one for long.
  func isKnown(to profile: RecordItem) -> Bool { profile[list: "otherNames"].contains(mark(in: profile)) }

  /// Notes this name, unless it is the patient's present one.
  func note(in profile: RecordItem) {
    let likeness = likeness(to: profile)
    guard likeness.family == false || likeness.given == false, !isKnown(to: profile) else { return }
    profile[list: "otherNames"] =
      profile[list: "otherNames"].suffix(RecordLimits.otherNamesMax - 1) + [mark(in: profile)]
  }

  /// A short digest, since residency rules for names do not know this attribute.
  private func mark(in profile: RecordItem) -> [String: String] {
    ["digest": String(RecordKey.digest([profile.patientID, family ?? "", given ?? ""]).prefix(6))]
  }
}
