/// Finds the name that a mistyped one was meant to be.
public enum NearestName {
  /// The candidate with the smallest edit distance, where it is close enough to be a likely slip; ties go to the first.
  public static func of(_ name: String, among candidates: [String]) -> String? {
    let typed = Array(name.lowercased())
    var best: (name: String, distance: Int)?
    for candidate in candidates {
      let distance = editDistance(typed, Array(candidate.lowercased()))
      if distance < best?.distance ?? .max { best = (candidate, distance) }
    }
    // Names that share no character are no slip of each other, however short they are.
    guard let best, best.distance <= max(2, typed.count / 2), best.distance < max(typed.count, best.name.count) else {
      return nil
    }
    return best.name
  }

  /// A wrong case or separator, a wrong or swapped letter, or a path into the attribute. ``of(_:among:)`` is too generous
  /// for a refusal: it takes `ssn` for `mrn`.
  static func isSlip(_ typed: String, for name: String) -> Bool {
    let plain = [typed, name].map { $0.lowercased().filter { !"_- ".contains($0) } }
    if typed.hasPrefix(name + ".") { return true }
    return abs(plain[0].count - plain[1].count) <= 2
      && plain[0].difference(from: plain[1]).count <= min(2, name.count - 1)
  }

  /// Levenshtein's distance in one row; O(left × right).
  static func editDistance(_ left: [Character], _ right: [Character]) -> Int {
    var row = Array(0...right.count)
    for (leftIndex, leftCharacter) in left.enumerated() {
      var diagonal = row[0]
      row[0] = leftIndex + 1
      for (rightIndex, rightCharacter) in right.enumerated() {
        let substituted = diagonal + (leftCharacter == rightCharacter ? 0 : 1)
        diagonal = row[rightIndex + 1]
        row[rightIndex + 1] = min(substituted, diagonal + 1, row[rightIndex] + 1)
      }
    }
    return row[right.count]
  }
}
