internal import Dates
internal import SampleData
internal import Settings

extension RISDaySettings {
  static let settingKeys: [SettingKey] = [
    WorkloadKind.tableKey(default: "ris-patient-tracking"),
    SettingKey("patients", .integer(unit: "patients", 1...999_999), default: "500", "Each visits once a day."),
    SettingKey("studies", .integer(unit: "studies a day", 0...999_999), default: "200", "Examinations, on average."),
    SettingKey("readsPerMonth", .integer(unit: "reads", 0...Int.max >> 20), default: "20000000", "In thirty days."),
    SettingKey("writesPerMonth", .integer(unit: "writes", 1...Int.max >> 20), default: "2000000", "In thirty days."),
    SettingKey(
      "compression", .decimal(unit: "", 0.001...1_000_000), default: "1", "How much faster than in reality time passes."
    ),
    SettingKey(
      "day", .text("today, or a day such as 2026-03-02"), default: "today",
      "The first day. A fixed one gives the same operations every day."),
    SettingKey("worklists", .flag, default: "false", "Whether worklists are queried, which needs the two indexes."),
  ]

  init(_ section: SettingsSection, nowMs: UInt64) throws(SettingsError) {
    self.init()
    table = try section.tableName()
    patients = try section.integer("patients")
    studies = try section.integer("studies")
    readsPerMonth = try section.integer("readsPerMonth")
    writesPerMonth = try section.integer("writesPerMonth")
    compression = try section.decimal("compression")
    worklists = try section.flag("worklists")
    firstDay = CalendarDay(wallTimeMs: nowMs)
    let day = try section.text("day")
    if day != "today" {
      guard let fixed = CalendarDay(text: day) else {
        throw section.refusal(of: "day", "is 'today' or a day such as 2026-03-02, and not '\(day)'")
      }
      firstDay = fixed
    }
    guard courseWritesPerDay <= writesPerMonth / Self.daysOfMonth else {
      throw section.refusal(
        of: "writesPerMonth",
        "leaves no room for \(patients) patients and \(studies) studies a day, which need "
          + "\(courseWritesPerDay * Self.daysOfMonth)")
    }
  }
}
