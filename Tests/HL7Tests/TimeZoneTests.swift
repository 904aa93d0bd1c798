import HL7
import Testing
import TimeZones

struct TimeZoneTests {
  /// The files list changes up to 2037 at most. Later ones follow from a rule.
  @Test(arguments: [
    ("America/Los_Angeles", "202603081000", -480, -420), ("America/Los_Angeles", "205011060900", -420, -480),
    ("Australia/Lord_Howe", "205004021500", 660, 630), ("Europe/Dublin", "205003270100", 0, 60),
    ("America/Nuuk", "205003270100", -120, -60), ("Asia/Kathmandu", "198512311830", 330, 345),
  ])
  func clocksChangeAtTheirSecond(name: String, utc: String, minutesBefore: Int, minutesAfter: Int) throws {
    let zone = try #require(TimeZoneRules(named: name))
    let second = try #require(HL7Time(utc, in: .utc)).ms / 1_000
    #expect([zone.offset(at: second - 1), zone.offset(at: second)] == [minutesBefore * 60, minutesAfter * 60])
  }

  @Test func aSiteNeedsANameThatBrowsersKnow() {
    for name in ["UTC", "Etc/GMT+8", "America/Argentina/Salta"] { #expect(SiteZone.named(name)?.name == name) }
    for name in ["", "Berlin", "Europe", "europe/berlin", "localtime", "right/UTC", "Europe/../UTC", "+0100"] {
      #expect(SiteZone.named(name) == nil, "\(name)")
    }
  }
}
