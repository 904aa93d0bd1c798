internal import Bytes
internal import ReportKit

extension CostEstimate {
  private static let title: String = "Cost on Amazon DynamoDB"
  static let notCounted: [String] = ["storage", "backups", "data transfer", "the free tier", "discounts", "taxes"]

  /// With the table.
  public var text: String { text(showsTable: true) }

  /// One line, or that line with the table and remarks below it. Each line ends in a line break.
  public func text(showsTable: Bool) -> String {
    guard showsTable else { return "\(Self.title): \(headline) (requests only; --cost shows details)\n" }
    var table: TextTable = TextTable(header)
    for row in rows { table.add(row) }
    return "\(Self.title): \(headline)\n" + table.text + remarks.map { $0.printable + "\n" }.joined()
  }

  /// One `section` element.
  public var html: String {
    let small: String = HTMLText.escaped((remarks + ["Source: \(prices.source)"]).joined(separator: " "))
    return "<section><h2>\(Self.title)</h2>\n<p>\(HTMLText.escaped(headline))</p>\n" + HTMLText.table(header, rows)
      + "<p class=\"run\">\(small)</p></section>\n"
  }

  private var headline: String {
    let run: String = "\(Self.money(total)) \(prices.currency)"
    return totalIn30Days.map { "\(run), or \(Self.money($0)) \(prices.currency) for 30 days at this rate" } ?? run
  }

  private var header: [String] { ["requests", "units", "\(prices.currency)/million", prices.currency] }

  private var rows: [[String]] {
    charges.filter { $0.units > 0 }.map {
      [$0.name, Decimals.shortest($0.units, 1), Decimals.shortest($0.perMillion, 6), Self.money($0.amount)]
    }
  }

  private var remarks: [String] {
    ["On-demand prices of \(prices.region) on \(prices.date); --prices FILE replaces them."] + notes
      + ["Not counted: \(Self.notCounted.joined(separator: ", "))."]
  }

  /// A short run costs far less than a cent.
  private static func money(_ amount: Double) -> String { Decimals.fixed(amount, amount >= 1 ? 2 : 7) }
}
