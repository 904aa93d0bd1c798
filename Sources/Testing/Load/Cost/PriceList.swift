internal import Dates
internal import EmbeddedFiles
internal import SampleData
public import Settings

/// The content of a price file.
public struct PriceList: Sendable, Equatable, Decodable {
  /// The day on which the prices held, such as `2026-09-11`.
  public var date: String
  public var region: String
  public var currency: String
  public var source: String
  /// The price of a million units of each kind.
  public var perMillion: BilledUnits

  package init(date: String, region: String, currency: String, source: String, perMillion: BilledUnits) {
    self.date = date
    self.region = region
    self.currency = currency
    self.source = source
    self.perMillion = perMillion
  }

  /// The content of `Cluster/prices.yaml`.
  public static let builtIn: PriceList = {
    let text = EmbeddedFolder.cluster.texts["prices.yaml", default: ""]
    do {
      return try PriceList(section: SettingsSection.parse(text, file: "prices.yaml", keys: keys))
    } catch {
      fatalError("The built-in prices are wrong: \(error)")
    }
  }()

  private static let price: SettingKey.Kind = .decimal(unit: "", 0...1_000_000)
  private static let textBytesMax: Int = 300

  /// No price has a default: it would be shown under another date and currency.
  static let keys: [SettingKey] = [
    SettingKey("date", .text("a day such as 2026-09-11"), "The day on which the prices held."),
    SettingKey("region", .text("a region's name"), "Where they held."),
    SettingKey("currency", .text("a code such as USD"), "The currency of all prices."),
    SettingKey("source", .text("a text"), default: "not given", "Where the prices come from."),
    SettingKey("reads", price, "The price of a million read request units."),
    SettingKey("writes", price, "The price of a million write request units."),
    SettingKey("replicatedWrites", price, "The price of a million replicated write request units."),
    SettingKey("streamReads", price, "The price of a million GetRecords calls."),
  ]

  /// Reads a price file. Without a path it returns ``builtIn``.
  public static func load(path: String?) throws(SettingsError) -> PriceList {
    guard let path else { return builtIn }
    return try PriceList(section: SettingsSection.load(path: path, keys: keys))
  }

  init(section: SettingsSection) throws(SettingsError) {
    let perMillion: BilledUnits = BilledUnits(
      reads: try section.decimal("reads"), writes: try section.decimal("writes"),
      replicatedWrites: try section.decimal("replicatedWrites"), streamReads: try section.decimal("streamReads"))
    self.init(
      date: try section.text("date"), region: try section.text("region"), currency: try section.text("currency"),
      source: try section.text("source"), perMillion: perMillion)
    guard CalendarDay(text: date) != nil else { throw section.refusal(of: "date", "must be a day such as 2026-09-11") }
    guard RegionName.isValid(region) else { throw section.refusal(of: "region", "takes \(RegionName.form)") }
    guard currency.utf8.count == 3, currency.allSatisfy({ $0.isASCII && $0.isUppercase }) else {
      throw section.refusal(of: "currency", "must be three capital letters, such as USD")
    }
    guard source.utf8.count <= Self.textBytesMax else {
      throw section.refusal(of: "source", "takes at most \(Self.textBytesMax) bytes")
    }
  }
}
