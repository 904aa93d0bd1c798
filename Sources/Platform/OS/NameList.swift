/// Names in a sentence.
package enum NameList {
  private static let listedMax = 4

  /// `a, b and c`; of many the first ones.
  package static func text(_ names: [String]) -> String {
    guard names.count > 1 else { return names.first ?? "" }
    if names.count > listedMax {
      return "\(names.prefix(listedMax - 1).joined(separator: ", ")) and \(names.count - listedMax + 1) more"
    }
    return "\(names.dropLast().joined(separator: ", ")) and \(names[names.count - 1])"
  }
}
