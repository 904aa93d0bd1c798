package import Dates
internal import SampleData
internal import Settings

/// The days of a radiology department of medium size.
public struct RISDaySettings: Sendable, Equatable {
  public var table = "ris-patient-tracking"
  /// Each comes once a day.
  public var patients = 500
  /// A day, on average.
  public var studies = 200
  /// In thirty days.
  public var readsPerMonth = 20_000_000
  public var writesPerMonth = 2_000_000
  /// How much faster than in reality time passes at ``naturalRate``.
  public var compression = 1.0
  /// Whether worklists are queried, by status and by modality and time, which needs the table's indexes.
  public var worklists = false
  /// The first day of the operations; the past of the patients is counted from it.
  package var firstDay = CalendarDay(year: 2026, month: 3, day: 2)

  public init() {}

  package static let daysOfMonth = 30
  /// Items that a patient has at the beginning, on average.
  static let itemsOfPatient = 10

  /// Operations a second.
  public var naturalRate: Double {
    Double(readsPerMonth + writesPerMonth) / Double(Self.daysOfMonth * 86_400) * compression
  }

  var writesPerDay: Double { Double(writesPerMonth) / Double(Self.daysOfMonth) }

  /// What patients and studies need of a day's writes, at most; the rest tracks where patients are.
  package var courseWritesPerDay: Int { patients * 2 + studies * RISStage.allCases.count }

  var kinds: [String] { RISKind.allCases.filter { worklists || !$0.needsIndex }.map(\.rawValue) }

  /// The patients and their past.
  func sampleData(seed: UInt64) -> SampleData { SampleData(seed: seed, patients: patients, day: firstDay) }

  /// - Parameter number: from 0.
  func day(_ number: Int) -> CalendarDay { firstDay + number }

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

/// The operations, in the order of reports.
enum RISKind: String, CaseIterable, Sendable {
  case admission
  case order
  /// The status of an order, a study or an encounter changes, under the condition that it was the one before.
  case transition
  case report
  case billing
  case tracking
  case profile
  case lookup
  case timeline
  case statusBoard = "status-board"
  case modalitySchedule = "modality-schedule"

  var needsIndex: Bool { self == .statusBoard || self == .modalitySchedule }

  /// Its place among the kinds of a workload; those that need an index come last.
  var place: Int { Self.allCases.firstIndex(of: self)! }
}
