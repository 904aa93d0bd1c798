import Items
import Testing

@testable import Records

@Suite struct EntityTests {
  private func order(_ stored: [String: AttributeValue]) -> Order {
    Order(RecordItem(Order.key("o-1", of: "p"), stored: stored))
  }

  @Test func aValueOfAnotherTypeOrAnUnknownWordReadsAsAbsentAndStays() {
    let order = order(["orderStatus": .text("PARKED"), "priority": .number(Number(3))])
    #expect(order.orderStatus == nil && order.text(\.orderStatus) == "PARKED")
    #expect(order.priority == nil && order.printed(\.priority) == "3" && !order.isChanged)
  }

  @Test func anEntryKeepsTheTextsThatItsSchemaLacks() {
    let note = AttributeValue.map(AttributeMap(record: ["text": .text("a"), "author": .text("b")]))
    let order = order(["notes": .list([note])])
    order.notes.append(OrderNote([\.text: "c"]))
    #expect(order.notes.map(\.text) == ["a", "c"] && order.notes[0].value == note)
  }

  @Test func anEarlierMessageDoesNotOverruleALaterOne() {
    let order = order([:])
    order.set(\.modality, "MR", asOf: 20)
    order.set(\.modality, "CT", asOf: 10)
    order.set(\.modality, nil, asOf: 30)
    #expect(order.modality == "MR" && order.timeMs(of: \.modality) == 20)
    order.set(\.modality, "", asOf: 30)
    #expect(!order.has(\.modality))
  }

  @Test func aDeleteFailsIfAPaymentCameAfterItsRead() async throws {
    let department = Department()
    try await department.report("1", for: .init(number: "7"), "Normal.")
    let charge = try #require(department.all(Charge.self).first)
    department.write(charge.key, "claimNumber", .text("C1"))
    charge.delete()
    await #expect(throws: (any Error).self) { try await department.table.commit([charge.item]) }
    #expect(department.all(Charge.self).map(\.claimNumber) == ["C1"])
  }
}
