internal import CallAnalysis

/// What a judge holds against a run.
struct Flaw {
  var kind: FindingKind
  /// False if a correct application can do the same.
  var isProven: Bool
  /// Whole sentences, without item values.
  var detail: String
  var deviations: [Deviation] = []
  /// The item whose history shows it, if the deviations do not tell.
  var item: ItemName?

  init(
    _ kind: FindingKind, isProven: Bool = true, _ detail: String, _ deviations: [Deviation] = [],
    on item: ItemName? = nil
  ) {
    (self.kind, self.isProven, self.detail, self.deviations, self.item) = (kind, isProven, detail, deviations, item)
  }
}
