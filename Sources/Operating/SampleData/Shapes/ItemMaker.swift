internal import Dates
internal import Environment
public import Items

/// Makes the items of a shape. The same shape, seed and time give the same items, and any item can be made alone.
public struct ItemMaker: Sendable {
  let shape: ItemShape
  private let seed: UInt64
  private let nowMs: UInt64
  /// By attribute: it has one value for good, because a key is made of it.
  private let isFixed: [Bool]

  /// - Parameters:
  ///   - nowMs: what times are near to, in milliseconds since 1970.
  ///   - key: attributes that never change; neither does what their patterns refer to.
  public init(_ shape: ItemShape, seed: UInt64, nowMs: UInt64, key: [String] = []) {
    self.shape = shape
    self.seed = seed
    self.nowMs = nowMs
    isFixed = shape.fixed(by: key)
  }

  /// Of the attributes, in the order of the shape.
  public var names: [String] { shape.names }

  /// - Parameters:
  ///   - number: from 0.
  ///   - version: another one has other values, but for those that never change.
  public func item(_ number: Int, version: UInt64 = 0) -> AttributeMap {
    AttributeMap(elements(shape.attributes.indices, number, version))
  }

  /// Some of an item's attributes, by their places in the shape.
  package func elements(
    _ places: some Sequence<Int>, _ number: Int, _ version: UInt64
  ) -> [AttributeMap.Element] {
    places.compactMap { place in
      let attribute = shape.attributes[place]
      var random = random(place, number, version)
      guard attribute.isPresent(&random) else { return nil }
      let value = value(attribute.value, number, version, &random)
      return AttributeMap.Element(name: Array(attribute.name.utf8), value: value)
    }
  }

  /// Every attribute has randomness of its own, so that each can be made without the others.
  private func random(_ place: Int, _ number: Int, _ version: UInt64) -> SeededRandom {
    var seeds = SeededRandom(seed: seed ^ (UInt64(number) &* 0x9E37_79B9_7F4A_7C15))
    let own = (isFixed[place] ? 0 : version) &* 0xD6E8_FEB8_6659_FD93 &+ UInt64(place)
    var mixed = SeededRandom(seed: seeds.next() ^ own)
    return SeededRandom(seed: mixed.next())
  }

  // MARK: Values

  private func value(
    _ shape: ValueShape, _ number: Int, _ version: UInt64, _ random: inout SeededRandom
  ) -> AttributeValue {
    switch shape {
    case .string(let text): return .string(bytes(text, number, version, &random))
    case .number(let text): return .number(decimal(text, number, version, &random))
    case .binary(let length): return .binary((0..<random.within(length)).map { _ in UInt8(random.below(256)) })
    case .flag: return .bool(random.chance(1, in: 2))
    case .map(let attributes):
      return .map(
        AttributeMap(
          attributes.compactMap { attribute in
            guard attribute.isPresent(&random) else { return nil }
            let value = value(attribute.value, number, version, &random)
            return AttributeMap.Element(name: Array(attribute.name.utf8), value: value)
          }))
    case .list(let element, let count):
      return .list((0..<random.within(count)).map { _ in value(element, number, version, &random) })
    case .stringSet(let text, let count):
      let texts = (0..<random.within(count)).map { _ in bytes(text, number, version, &random) }
      return .makeStringSet(Array(Set(texts)))!
    case .numberSet(let text, let count):
      let numbers = (0..<random.within(count)).map { _ in decimal(text, number, version, &random) }
      return .makeNumberSet(Array(Set(numbers)))!
    }
  }

  private func decimal(
    _ text: TextShape, _ number: Int, _ version: UInt64, _ random: inout SeededRandom
  ) -> Number {
    guard let value = try? Number(parsing: bytes(text, number, version, &random)) else {
      fatalError("The shape of a number gave something else.")
    }
    return value
  }

  private func bytes(
    _ text: TextShape, _ number: Int, _ version: UInt64, _ random: inout SeededRandom
  ) -> [UInt8] {
    switch text {
    case .pattern(let pattern): return pattern.parts.flatMap { bytes($0, number, version, &random) }
    case .choices(let choices): return Array(random.pick(choices).utf8)
    case .time(let time): return Array(time.text(offset: random.within(time.offsets), nowMs: nowMs).utf8)
    case .letters(let length): return Self.letters(random.within(length), &random)
    case .amount(let amount): return Array(amount.text(random.within(amount.scaled)).utf8)
    }
  }

  private func bytes(
    _ part: ValuePattern.Part, _ number: Int, _ version: UInt64, _ random: inout SeededRandom
  ) -> [UInt8] {
    switch part {
    case .literal(let text): return Array(text.utf8)
    case .number(let formula): return Array(padded(formula.apply(to: number), formula.width).utf8)
    case .digits(let count): return (0..<count).map { _ in UInt8(ascii: "0") + UInt8(random.below(10)) }
    case .letters(let count): return Self.letters(count, &random)
    case .attribute(let name): return text(of: name, number, version)
    }
  }

  /// The value of another attribute, which is the same as in the item.
  private func text(of name: String, _ number: Int, _ version: UInt64) -> [UInt8] {
    guard let place = shape.attributes.firstIndex(where: { $0.name == name }),
      let text = shape.attributes[place].value.text
    else { fatalError("A pattern refers to an attribute that has no text.") }
    var random = random(place, number, version)
    _ = shape.attributes[place].isPresent(&random)
    return bytes(text, number, version, &random)
  }

  private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".utf8)

  private static func letters(_ count: Int, _ random: inout SeededRandom) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(count + 10)
    while bytes.count < count {
      var bits = random.next()
      for _ in 0..<10 {
        bytes.append(alphabet[Int(bits & 63)])
        bits >>= 6
      }
    }
    bytes.removeLast(bytes.count - count)
    return bytes
  }
}

extension AttributeShape {
  /// Whether an item has it. Draws in any case, so that a value does not depend on it.
  fileprivate func isPresent(_ random: inout SeededRandom) -> Bool { random.below(1_000_000) < perMillion }
}
