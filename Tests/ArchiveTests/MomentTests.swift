import Archive
import Testing

@Suite struct MomentTests {
  /// Two cuts lie a minute apart, and the changes between them have the given date. The time asked for is in the middle.
  @Test(arguments: [(10_000, true), (50_000, false), (60_000, false), (3 * 86_400_000, true)] as [(UInt64, Bool)])
  func onlyAPlausibleDateOfTheNextChangeProvesAnIdleTime(changedAfterMs: UInt64, isInHole: Bool) throws {
    let model: ModelArchive = ModelArchive()
    try model.writeBase()
    let firstMs: UInt64 = try model.cut().fromMs
    model.change(5)
    model.nowMs = firstMs + changedAfterMs
    try model.writeChanges()
    model.nowMs = firstMs + 60_000
    try model.cut()
    let moment: ArchivedMoment = try model.archive.moment(of: model.id, atMs: firstMs + 30_000)
    #expect(moment.point.timeMs == firstMs)
    #expect(moment.isInHole == isInHole)
  }
}
