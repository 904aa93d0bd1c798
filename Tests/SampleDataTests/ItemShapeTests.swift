import Items
import Settings
import Testing

@testable import SampleData

private let noon: UInt64 = 1_772_366_400_000

/// - Parameter attributes: YAML, an element a line.
private func shape(_ attributes: String...) throws(SettingsError) -> ItemShape {
  let lines = attributes.map { "  - {\($0)}\n" }.joined()
  let section = try SettingsSection.parse("attributes:\n\(lines)", file: "s.yaml", keys: [ItemShape.settingKey])
  return try ItemShape(section)
}

private func refusal(_ attributes: String) -> String {
  do {
    _ = try shape("name: a", attributes)
    return "accepted"
  } catch {
    return error.description
  }
}

private func text(_ item: AttributeMap, _ name: String) -> String? {
  switch item[Array(name.utf8)] {
  case .string(let bytes)?: String(decoding: bytes, as: UTF8.self)
  case .number(let number)?: number.description
  default: nil
  }
}

@Suite struct ItemShapeTests {
  @Test func anOrderOfAShopIsMadeAsItsShapeSays() throws {
    let order = try shape(
      "name: PK, pattern: 'CUSTOMER#{number/10:4}'", "name: SK, pattern: 'ORDER#{number%10}'",
      "name: status, choices: [OPEN, PAID]", "name: board, pattern: 'STATUS#{status}'",
      "name: amount, type: N, range: 0.50..99.99", "name: orderedAt, time: -30d..now",
      "name: expires, type: N, time: 1d..2d", "name: tags, type: SS, choices: [a, b, c]",
      "name: lines, type: L, count: 2..3, attributes: [{name: sku, pattern: '{letters:8}'}, {name: n, type: N}]",
      "name: note, length: 5..40, share: 0.5", "name: isGift, type: BOOL", "name: seal, type: B, length: 16")
    let maker = ItemMaker(order, seed: 1, nowMs: noon)
    let items = (0..<200).map { maker.item($0) }
    #expect(text(items[123], "PK") == "CUSTOMER#0012" && text(items[123], "SK") == "ORDER#3")
    for item in items {
      let status = try #require(text(item, "status"))
      #expect(["OPEN", "PAID"].contains(status) && text(item, "board") == "STATUS#\(status)")
      let amount = try #require(text(item, "amount").flatMap { Double($0) })
      #expect((0.5...99.99).contains(amount))
      #expect(("2026-01-30T12:00:00Z"..."2026-03-01T12:00:00Z").contains(try #require(text(item, "orderedAt"))))
      #expect((1_772_452_800...1_772_539_200).contains(try #require(text(item, "expires").flatMap { Int($0) })))
      guard case .list(let lines)? = item[Array("lines".utf8)] else { throw ShapeFailure() }
      #expect((2...3).contains(lines.count))
    }
    #expect((60...140).contains(items.count { text($0, "note") != nil }), "half of them have a note")
    #expect(Set(items).count == 200)
  }

  private struct ShapeFailure: Error {}

  @Test func anItemCanBeMadeAloneAndAgain() throws {
    let some = try shape("name: id, pattern: '{letters:6}'", "name: value")
    let maker = ItemMaker(some, seed: 7, nowMs: noon, key: ["id"])
    #expect(maker.item(3) == ItemMaker(some, seed: 7, nowMs: noon, key: ["id"]).item(3))
    #expect(maker.item(3) != ItemMaker(some, seed: 8, nowMs: noon, key: ["id"]).item(3))
    let later = maker.item(3, version: 1)
    #expect(text(later, "id") == text(maker.item(3), "id"), "a key stays")
    #expect(text(later, "value") != text(maker.item(3), "value"))
    #expect(AttributeMap(maker.elements([0], 3, 9))[Array("id".utf8)] == later[Array("id".utf8)])
  }

  /// Attributes that patterns tie together change together; what a key is made of never does.
  @Test func attributesThatAreTiedChangeTogether() throws {
    let some = try shape(
      "name: orderId, pattern: 'o-{letters:4}'", "name: SK, pattern: 'ORDER#{orderId}'", "name: status",
      "name: board, pattern: 'STATUS#{status}'", "name: note", "name: other, pattern: '{orderId}/{note}'")
    #expect(some.groups(besides: ["SK"]) == [[2, 3], [4, 5]])
    #expect(some.fixed(by: ["SK"]) == [true, true, false, false, false, false])
  }

  @Test(arguments: [
    ("name: b, type: X", "'type' takes one of S, N, B"),
    ("nam: b", "did you mean 'name'?"),
    ("name: a", "'name' is 'a' a second time"),
    ("name: b, range: 1..2", "'range' cannot be used with the type S"),
    ("name: b, choices: [x], pattern: y", "'choices' and 'pattern' both say what 'b' is"),
    ("name: b, type: N, range: 5..1", "'range' takes two numbers, the lower one first, such as 1..100"),
    ("name: b, type: N, choices: [1, two]", "has 'two', which is not a number"),
    ("name: b, type: N, pattern: 'x{number}'", "does not produce a number"),
    ("name: b, pattern: 'x{numbr}'", "has '{numbr}', which is unknown"),
    ("name: b, pattern: 'x{c}'", "(here: a)"),
    ("name: b, pattern: 'x{a'", "has a '{' without its '}'"),
    ("name: b, length: 40..5", "'length' is 0 to 300000 bytes"),
    ("name: b, time: yesterday", "'time' takes a range such as -30d..now"),
    ("name: b, format: day", "'format' goes with 'time' only"),
    ("name: b, type: SS, count: 0..2", "'count' is 1 to 1000"),
  ])
  func whatAShapeCannotSayIsRefusedWithItsLine(attribute: String, message: String) {
    let given = refusal(attribute)
    #expect(given.hasPrefix("s.yaml:3: ") && given.contains(message), "\(given)")
  }

  @Test func everyKeyIsDocumented() {
    for key in ItemShape.keys { #expect(ItemShape.printConfig.contains("\n\(key.name): ") || key.name == "name") }
  }
}
