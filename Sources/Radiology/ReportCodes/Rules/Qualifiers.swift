/// Words that choose among the codes of a concept: "acute", "after a fall".
struct Qualifier: Hashable {
  var stems: [String]
  /// It counts anywhere in the report. Otherwise it must describe the finding.
  var isRemote: Bool
  /// It only hides the qualifiers within it: "falls within".
  var isException = false
}

/// Hands each mention the qualifiers that the rest of the report gives it.
struct ReportQualifiers {
  private struct Key: Hashable {
    var qualifier: Qualifier
    /// The name of the concept that it describes, unless it is remote.
    var concept: String?
  }

  /// Where a qualifier was stated. It does not hold for the other side, or for another spinal level.
  private struct Origin: Hashable {
    var side: Side?
    var level: String?

    func reaches(_ mention: Mention) -> Bool {
      let levels = Set([level, mention.wording.level].compactMap(\.self))
      return Set([side, mention.side]) != [.left, .right] && levels.count < 2
    }
  }

  private var origins: [Key: Set<Origin>] = [:]

  /// The name of a present finding is a remote qualifier too, and so are its words.
  init(remote: [Qualifier], mentions: [Mention], cues: PhraseTree<Cues>) {
    for qualifier in remote { origins[Key(qualifier: qualifier)] = [Origin()] }
    for mention in mentions where mention.isCurrentFinding && mention.certainty == .present {
      let names = [mention.concept.stems, mention.wording.term].map {
        Key(qualifier: Qualifier(stems: $0, isRemote: true))
      }
      let own = mention.qualifiers.filter { !cues[$0.stems].contains { $0.has(.unshared) } }.map {
        Key(qualifier: $0, concept: mention.concept.name)
      }
      for key in own + names {
        origins[key, default: []].insert(Origin(side: mention.side, level: mention.wording.level))
      }
    }
  }

  func completing(_ mention: Mention) -> Mention {
    guard mention.qualifiers.isEmpty, mention.isCurrentFinding, mention.certainty != .absent else { return mention }
    let stated = mention.concept.qualifiers.filter {
      let key = Key(qualifier: $0, concept: $0.isRemote ? nil : mention.concept.name)
      return $0.isRemote && $0.stems == mention.wording.term
        || origins[key, default: []].contains { $0.reaches(mention) }
    }
    var mention = mention
    mention.qualifiers = stated.allSatisfy(\.isRemote) ? stated : stated.filter { !$0.isRemote }
    return mention
  }
}

extension Mention {
  var isCurrentFinding: Bool { concept.kind == .finding && !isHistorical && !isOtherPerson }
}

extension ReportSentence {
  /// The term, its attributes, and the words after it that belong to no other term.
  func description(of term: Range<Int>) -> Range<Int> {
    var before = preceding(term.lowerBound, until: [.stop, .with, .verb, .denies, .landmark])
    // In "acute fracture and edema" or "no acute change, edema", the first words have their own noun.
    if let joint = before.firstIndex(where: { self[$0].has(any: .joints) && !self[$0 - 1].has(.course) }) {
      before.removeSubrange(joint...)
    }
    let start = before.prefix { !isTerm[$0] }.last ?? term.lowerBound
    let after = following(term.upperBound, until: [.and, .or, .denies, .landmark]).prefix { stem($0) != ";" }
    // A word such as "acute" with more words after it describes those.
    let other = after.first { isTerm[$0] || self[$0].has(.course) && !endsSegment($0 + 1) }
    guard let other else { return start..<after.upperBound }
    if ["after", "following", "post"].contains(stem(other - 1)) { return start..<other + 1 }
    let joint = (term.upperBound..<other).last { self[$0].has(any: .joints + [.verb, .preposition]) }
    return start..<(joint ?? term.upperBound)
  }
}
