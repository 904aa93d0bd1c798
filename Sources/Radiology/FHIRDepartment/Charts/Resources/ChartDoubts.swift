internal import Items
internal import Records

/// The open doubts that a resource carries. FHIR shows no bills, and so none of their doubts.
struct ChartDoubts {
  private let kinds: [DoubtKind]

  init(_ open: [DoubtKind]) { kinds = DoubtKind.ranked(open, about: [.identity, .care, .report]) }

  /// Nil if there are none. Each tag has the explanation, since Patient and DiagnosticReport have no notes.
  var meta: JSONValue? {
    let tags: [JSONValue?] = kinds.map { kind in
      let coding = ChartElement.coding(kind.rawValue, of: ChartElement.ownSystems + "doubt")
      return coding?.setting(["display": .text(kind.explanation)])
    }
    return ChartElement.object(["tag": ChartElement.list(tags)])
  }

  var notes: [JSONValue?] { kinds.map { ChartElement.object(["text": .text($0.explanation)]) } }
}
