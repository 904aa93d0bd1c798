internal import Load
internal import ReportKit

extension DrillReport {
  /// For a terminal: the verdict first, then what each expectation came to.
  public func summary(isColoured: Bool, showsCostTable: Bool = false) -> String {
    let uses: [String] = sheet.bands.compactMap { band in band.use.map { "  \(band.text): \($0)\n" } }
    return sheet.text(isColoured: isColoured) + uses.joined() + "  " + load.goodLine
      + (load.total.empty > 0 ? "  " + load.emptyLine : "")
      + (load.tail.map { "  \($0.headline)\n" } ?? "")
      + (load.cost.map { "\n" + $0.text(showsTable: showsCostTable) } ?? "")
  }
}
