/// What a cue does. `cues.txt` lists the phrases of each role.
enum CueRole: UInt128, CaseIterable {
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
  /// May begin a list of diseases that look alike: "is seen in".
  case generalizes
  /// A denial that "with" ends: "removal of the tube with pneumothorax".
  case ended
  /// "Rule out".
  case supposes
  case supposesBefore
  /// Supposes the next finding only: "CT for appendicitis".
  case purpose
  /// Its sentence tells of the request, or of people in general: "presents with", "your".
  case narrates
  /// An everyday word that descriptions of images do not use: "explained", "policy". See ``Digressions``.
  case digresses
  /// Unsettles what stands before it too: "if".
  case condition
  /// A word of descriptions that no table has: "patchy", "margin". Unlike an unknown word, it leaves a finding standing.
  case stands
  /// Counts as an unknown word, though a longer phrase has it: "recent" in "recent pneumonia".
  case vague
  /// Begins a label in a legend: "grade".
  case scale
  /// The number after it measures nothing: "under".
  case threshold
  /// What only looks like a finding: "artifact".
  case mimic
  /// Carries on what was said of the finding before it: "as is".
  case likewise
  /// Its backward roles act only on the term right before it: "hernia repair".
  case attaches
  /// Unsettles its subject, unless a word follows that only describes it: "may be hidden", but "may represent".
  case modal
  case describes
  /// Makes the procedures and medications of its clause hypothetical.
  case advises
  case history
  /// Acts on the next finding only: "old".
  case historyNear
  case historyBefore
  /// Makes the findings of its clause historical, unless a word says that they last: "previously seen", but "again".
  case earlier
  case lasts, pastTense
  /// Makes the procedures of its clause historical.
  case compares
  case relative, relativeBefore
  /// Only hides the cues within it: "no change".
  case neutral
  /// Begins a clause.
  case stop
  /// A stop that ends denials, but no doubts: "after".
  case weak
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
  /// Anatomy that lies in all regions: "bone".
  case tissue
  /// The table gives it to one organ, but other organs have it too: "hilum", "infiltrate".
  case shared
  case left, right, bilateral
  /// Tells parts of one organ apart: "medial".
  case position
  /// Limits all of a denied list: "no large effusion or pneumothorax".
  case narrows
  /// Leaves room for a finding beside the denied one: "no new nodule".
  case besides
  /// Adds nothing to a denial: "is identified".
  case filler
  case requestHeading, adviceHeading, pastHeading, familyHeading, comparisonHeading, techniqueHeading, doubtHeading
  case findingsHeading, impressionHeading, addendumHeading, otherHeading
  /// Begins the report proper, after an addendum that stands first.
  case originalHeading
  /// Marks a title: "CT".
  case modality
  /// Marks a statement about the images, or one about the patient: "is seen", "she".
  case observes
  case person
  /// In an addendum: "also", "error", "should read", "wrong patient", "described above", "was telephoned".
  case adds
  case corrects, replaces, retracts, refers, formality
  /// A common word of another language.
  case foreign
  /// A point after it ends no sentence.
  case abbreviation
  /// A line that ends with it is wrapped.
  case unfinished
}

/// A set of roles.
struct Cues: Hashable, ExpressibleByArrayLiteral {
  /// These end a segment, which is about a noun with its attributes.
  static let joints: Cues = [.comma, .and, .or, .with, .stop]
  static let sides: Cues = [.left, .right, .bilateral]
  static let forward: Cues = [.denies, .doubts, .supposes, .history, .historyNear, .relative, .purpose]
  static let backward: Cues = [.deniesBefore, .doubtsBefore, .supposesBefore, .historyBefore, .relativeBefore]
  /// These sections assert no finding.
  static let silentHeadings: Cues = [
    .requestHeading, .adviceHeading, .pastHeading, .familyHeading, .comparisonHeading, .techniqueHeading, .doubtHeading,
  ]
  static let headings: Cues =
    silentHeadings + [.findingsHeading, .impressionHeading, .addendumHeading, .otherHeading, .originalHeading]

  private var bits: UInt128

  private init(bits: UInt128) { self.bits = bits }
  init(arrayLiteral roles: CueRole...) { bits = roles.reduce(0) { $0 | 1 << $1.rawValue } }

  var isEmpty: Bool { bits == 0 }

  func has(_ role: CueRole) -> Bool { bits & 1 << role.rawValue != 0 }
  func has(any roles: Cues) -> Bool { bits & roles.bits != 0 }
  func only(_ roles: Cues) -> Cues { Cues(bits: bits & roles.bits) }
  func without(_ roles: Cues) -> Cues { Cues(bits: bits & ~roles.bits) }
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
