internal import Load
internal import ReportKit

extension DrillReport {
  /// For a terminal: the verdict first, then what each expectation came to.
  public func summary(isColoured: Bool, showsCostTable: Bool = false) -> String {
    sheet.text(isColoured: isColoured) + "  " + load.goodLine + (load.total.empty > 0 ? "  " + load.emptyLine : "")
      + (load.tail.map { "  \($0.headline)\n" } ?? "")
      + (load.cost.map { "\n" + $0.text(showsTable: showsCostTable) } ?? "")
  }
}
