/// IAM's rules for names and tags.
enum IdentityNames {
  static func check(_ name: String, as what: String, length: ClosedRange<Int> = 1...64) throws(AccessError) {
    guard length.contains(name.utf8.count),
      name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "_+=,.@-".contains($0)) })
    else { throw .invalid("\(what) takes \(length.lowerBound) to \(length.upperBound) letters, digits or _+=,.@-") }
  }

  /// Policies put tags into patterns, so a tag must not hold wildcards.
  static func check(tags: [String: String]) throws(AccessError) {
    guard tags.count <= AccessLimits.tagsMax else {
      throw .invalid("At most \(AccessLimits.tagsMax) tags are allowed.")
    }
    guard Set(tags.keys.map { $0.lowercased() }).count == tags.count else { throw duplicateTags }
    for (key, value) in tags {
      guard isTagText(key, 1...128), isTagText(value, 0...256), !key.lowercased().hasPrefix("aws:") else {
        throw .invalid(
          "A tag takes letters, digits, spaces or _.:/=+-@: 1 to 128 in its key, up to 256 in its value. "
            + "Its key must not start with 'aws:'.")
      }
    }
  }

  static let duplicateTags: AccessError = .invalid("Duplicate tag keys found. Tag keys are case insensitive.")

  /// Keys are compared without case.
  static func tags(_ tags: [String: String], with newer: [String: String]) -> [String: String] {
    let replaced: Set<String> = Set(newer.keys.map { $0.lowercased() })
    return tags.filter { !replaced.contains($0.key.lowercased()) }.merging(newer) { $1 }
  }

  private static func isTagText(_ text: String, _ length: ClosedRange<Int>) -> Bool {
    let characters: [Character] = text.unicodeScalars.map { Character($0) }
    return length.contains(characters.count)
      && characters.allSatisfy { $0.isLetter || $0.isNumber || " _.:/=+-@".contains($0) }
  }
}
