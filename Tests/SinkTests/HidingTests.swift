import Logging
import Testing

@testable import PostgreSQL
@testable import Sink

/// A residency rule hides its attribute, or the sink says that it does not.
@Suite(.needsPostgres) struct HidingTests {
  private func hiding(_ attribute: String, _ rule: String = "drop", in tables: String = ChangingShop.all) -> String {
    "residency: [{attribute: \(attribute), rule: \(rule)}]\n" + tables
  }

  /// Returns the log of the start.
  @discardableResult private func start(_ shop: ChangingShop, _ text: String, key: String? = nil) async throws -> String
  {
    let (session, log) = (Session(shop.target), CollectedLog())
    defer { session.end() }
    let mapping = try Mapping.parse(text, file: "shop.yaml")
    let plan = SinkPlan(table: TestBench.table, target: shop.target, mapping: mapping, residencyKey: key, owner: "a")
    _ = try await SinkSetup(plan: plan, api: shop.api, session: session, logger: Logger(label: "") { _ in log }).run()
    return log.lines.joined(separator: "\n")
  }

  @Test func aMistypedRuleIsRefused() async throws {
    let shop = try ChangingShop()
    try shop.write("C#1", "P", ["homePhone": "1", "mrn": "2"])
    for (typed, meant) in [("emial", "email"), ("home_phone", "homePhone"), ("homePhone.area", "homePhone")] {
      let error = await #expect(throws: SinkError.self) { try await start(shop, hiding(typed)) }
      #expect(error?.description.contains("did you mean '\(meant)'") == true)
    }
    #expect(try shop.values("mapping", "gantry_tables") == [ChangingShop.all])
    #expect(try await start(shop, hiding("ssn")).contains("spelling attribute=ssn"))
    #expect(try await !start(shop, hiding("mrn")).contains("spelling"))
    #expect(try await !start(shop, hiding("email2", "drop, rare: true")).contains("spelling"))
    #expect(try await start(shop, hiding("patientId")).contains("billing_ledger_audit"))
  }

  @Test func verifyFindsAMistypedRuleThatCameBeforeTheItems() async throws {
    let shop = try ChangingShop(hiding("phnoe"))
    try shop.write("C#1", "P", ["phone": "1"])
    #expect(try await start(shop, hiding("phnoe")).contains("spelling"))
    #expect(try await shop.differences() == ["phnoe"])
  }

  @Test func aRuleIsRefusedWhileAFormerColumnHasValues() throws {
    let shop = try ChangingShop()
    try shop.write("C#1", "P", ["email": "SECRET"])
    let narrow = ChangingShop.all.replacing(", {name: email, attribute: email}", with: "")
    // The table leaves with the new rule; then the column does; then the column has left before.
    for (before, tables) in [(ChangingShop.all, ""), (ChangingShop.all, narrow), (narrow, narrow)] {
      try shop.start(before)
      let error = #expect(throws: SinkError.self) { try shop.start(hiding("email", in: tables)) }
      #expect(error?.description.contains(#"ALTER TABLE "cust" DROP "email""#) == true)
    }
    try shop.alter("ALTER TABLE cust DROP email")
    try shop.start(hiding("email", in: narrow))
  }

  @Test func aNewSecretLoadsTheTableAgain() async throws {
    let shop = try ChangingShop(hiding("email", "hash"), sql: "UPDATE gantry_tables SET loaded_at = now()")
    for (letter, isDue) in [("a", false), ("a", false), ("b", true)] {
      try await start(shop, shop.mapping.text, key: String(repeating: letter, count: 16))
      #expect(try shop.isLoadDue == isDue)
    }
  }
}
