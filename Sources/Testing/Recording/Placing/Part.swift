/// One access of a pattern, and where the replay makes it.
final class Part {
  let claim: Claim
  let indexClaims: [Claim]
  /// Each serves the pattern's runs up to a percentage. Only a queue needs several.
  var addresses = [(end: 100, address: Address())]
  var range: QueryRange?

  init(_ access: Access, of pattern: Pattern, _ census: Census) {
    let replayed = pattern.reversal == nil ? access.movingBySortKeys : access
    claim = Claim(replayed, of: pattern, in: access.source, census)
    indexClaims = access.writtenIndexes.map { Claim(replayed, of: pattern, in: $0, census) }
  }

  var access: Access { claim.access }
}
