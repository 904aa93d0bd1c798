import HL7
import Testing

@testable import Records

struct SiteZoneTests {
  /// The order after a report at a site in Los Angeles.
  private func reported(sent: String, examined: String, senderZone: String? = nil) async throws -> Order {
    var rules = SenderRules()
    rules.siteZone = HL7Zone(named: "America/Los_Angeles")
    rules.zone = senderZone.flatMap { HL7Zone(named: $0) }
    let lines = [
      "MSH|^~\\&|RIS|WARD|GANTRY|X|\(sent)||ORU^R01|1|P|2.5", "PID|||1^^^WARD^MR||Alder^Ann||19700102|F",
      "OBR|||7|KNEE^Knee|||\(examined)\(String(repeating: "|", count: 18))F", "OBX|1|TX|REPORT||Normal.||||||F",
    ]
    let department = Department()
    let recorder = MessageRecorder(department.table, waiting: { _ in }, doubting: { _, _ in })
    _ = try await recorder.record(MessageEnvelope(Array(lines.joined(separator: "\r").utf8)), by: rules, fault: nil)
    return try #require(department.order("7"))
  }

  @Test(
    arguments: [
      ("202501021200", "202412311930-0800", nil), ("202501021200", "202501010330+0000", nil),
      ("202501021200", "202412311930", nil), ("202501021200+0000", "202501010330", nil),
      ("202501021200", "202501010430", "Europe/Berlin"), ("202507021200-0700", "202412311930", nil),
    ] as [(String, String, String?)])
  func anExaminationIsOnTheSitesDay(sent: String, examined: String, senderZone: String?) async throws {
    let order = try await reported(sent: sent, examined: examined, senderZone: senderZone)
    #expect(order.completedAt == "2025-01-01T03:30:00Z")
    #expect(order.serviceDate == "2024-12-31")
  }

  @Test(arguments: ["20241231", "20241231+0900"])
  func aDayWithoutATimeStaysThatDay(examined: String) async throws {
    let order = try await reported(sent: "202501021200", examined: examined, senderZone: "Asia/Tokyo")
    #expect(order.completedAt == "2024-12-31T08:00:00Z")
    #expect(order.serviceDate == "2024-12-31" && order.completedDate == "2024-12-31")
  }
}
