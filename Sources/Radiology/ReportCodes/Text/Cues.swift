/// What a cue does. `cues.txt` lists the phrases of each role.
enum CueRole: UInt64, CaseIterable {
  /// "No effusion". A role whose name ends in `Before` acts on the words before it: "effusion has resolved".
  case denies
  case deniesBefore
  /// The whole answer in a template: "Pneumothorax: none".
  case answersNo
  case doubts, doubtsBefore
  /// Doubts both its neighbours: "versus".
  case alternative
  /// Begins a list of possible diagnoses.
  case differential
  /// A doubt that a denial reaches across: "no opacity, suggestive of pneumonia".
  case infers
  /// A denial that "with" ends: "removal of the tube with pneumothorax".
  case ended
  /// "Rule out".
  case supposes
  case supposesBefore
  /// Makes the procedures and medications of its clause hypothetical.
  case advises
  case history
  /// Acts on the next finding only: "old".
  case historyNear
  case historyBefore
  /// Makes the procedures of its clause historical.
  case compares
  case relative, relativeBefore
  /// Only hides the cues within it: "no change".
  case neutral
  /// Begins a clause.
  case stop
  case comma, and, or, with, verb
  /// Shows that a denied list has ended: "no pneumothorax, small effusion".
  case affirms
  /// An adjective that may choose a code: "acute".
  case course
  /// A qualifier that holds for one mention only: a chronic infarct says nothing of the next infarct.
  case unshared
  /// Its denial leaves the finding after it standing: "no rupture of the aneurysm".
  case complication
  case normal, preposition
  /// The anatomy after it is not the site: "next to".
  case landmark
  /// The anatomy after it may not be the site: "over".
  case projection
  case left, right, bilateral, requestHeading, adviceHeading, pastHeading, familyHeading, comparisonHeading,
    findingsHeading, otherHeading
  /// A point after it ends no sentence.
  case abbreviation
  /// A line that ends with it is wrapped.
  case unfinished
}

/// A set of roles.
struct Cues: ExpressibleByArrayLiteral {
  /// These end a segment, which is about a noun with its attributes.
  static let joints: Cues = [.comma, .and, .or, .with, .stop]
  static let sides: Cues = [.left, .right, .bilateral]
  static let forward: Cues = [.denies, .doubts, .supposes, .history, .historyNear, .relative]
  static let backward: Cues = [.deniesBefore, .doubtsBefore, .supposesBefore, .historyBefore, .relativeBefore]
  static let headings: Cues = [
    .requestHeading, .adviceHeading, .pastHeading, .familyHeading, .comparisonHeading, .findingsHeading, .otherHeading,
  ]

  private var bits: UInt64

  private init(bits: UInt64) { self.bits = bits }
  init(arrayLiteral roles: CueRole...) { bits = roles.reduce(0) { $0 | 1 << $1.rawValue } }

  func has(_ role: CueRole) -> Bool { bits & 1 << role.rawValue != 0 }
  func has(any roles: Cues) -> Bool { bits & roles.bits != 0 }
  func only(_ roles: Cues) -> Cues { Cues(bits: bits & roles.bits) }
  mutating func add(_ roles: Cues) { bits |= roles.bits }
  mutating func remove(_ roles: Cues) { bits &= ~roles.bits }
  static func + (left: Cues, right: Cues) -> Cues { Cues(bits: left.bits | right.bits) }

  /// Reads `cues.txt`.
  static func phrases(in text: String) throws -> PhraseTree<Cues> {
    var (tree, roles) = (PhraseTree<Cues>(), [] as Cues)
    for line in text.split(separator: "\n") where !line.hasPrefix("#") {
      if line.hasPrefix("[") {
        guard let role = CueRole.allCases.first(where: { "[\($0)]" == line }) else { fatalError("\(line) is no role") }
        roles = [role]
      } else {
        for phrase in try TablePhrase.list(String(line)) { tree.add(roles, for: phrase.stems) }
      }
    }
    return tree
  }
}

extension PhraseTree<Cues> {
  func marking(_ words: some Sequence<ReportWord>) -> [ReportWord] {
    var words = Array(words)
    for (range, roles) in matches(in: words) {
      words[range.lowerBound].cues = roles.reduce([], +)
      words[range.lowerBound].cueLength = range.count
    }
    return words
  }
}
