package import Settings

/// The setting that names the site's time zone. A topology has it once, and passes it to its services.
package enum SiteZone {
  package static let key = SettingKey(
    "timeZone", .text("a zone such as America/Los_Angeles"), default: "none",
    "The site's time zone. It decides on which day a moment falls.")

  /// The help of `--time-zone`.
  package static let help = "The site's time zone, such as America/Los_Angeles."

  /// Nil if the section names none.
  package static func read(_ section: SettingsSection) throws(SettingsError) -> TimeZoneRules? {
    guard section.has(key.name) else { return nil }
    guard let zone = named(try section.text(key.name)) else { throw section.refusal(of: key.name, advice) }
    return zone
  }

  /// The folder of tzdata also has files such as `localtime` and `right/UTC`, which browsers do not know.
  package static func named(_ name: String) -> TimeZoneRules? {
    let isPlain = name.split(separator: "/", omittingEmptySubsequences: false).allSatisfy {
      $0.first?.isUppercase == true
    }
    return isPlain && name != "Factory" ? TimeZoneRules(named: name) : nil
  }

  /// Follows the name of a setting that ``named(_:)`` has refused.
  package static var advice: String {
    "is no zone in \(TimeZoneRules.folder); write a name such as America/Los_Angeles, or install tzdata"
  }
}
