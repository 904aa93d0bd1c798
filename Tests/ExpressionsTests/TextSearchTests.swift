internal import Bytes
internal import Environment
internal import Items
internal import Testing

@testable internal import Expressions

/// One pass for many needles finds what a search for each one finds.
@Suite struct TextSearchTests {
  /// Few letters and a short period make needles overlap each other.
  private static func text(count: Int, _ random: inout SeededRandom) -> [UInt8] {
    let letters: UInt64 = [1, 2, 3, 256][Int(random.below(4))]
    let period: Int = 1 + Int(random.below(random.chance(1, in: 2) ? 7 : UInt64(count + 1)))
    let unit: [UInt8] = (0..<period).map { _ in UInt8(random.below(letters)) }
    return (0..<count).map { unit[$0 % period] }
  }

  /// A part of `text`, often with one byte changed.
  private static func needle(from text: [UInt8], countMax: UInt64, _ random: inout SeededRandom) -> [UInt8] {
    let start: Int = Int(random.below(UInt64(text.count + 1)))
    var needle: [UInt8] = Array(text[start...].prefix(Int(random.below(countMax + 1))))
    if !needle.isEmpty, random.chance(1, in: 2) { needle[Int(random.below(UInt64(needle.count)))] ^= 1 }
    return needle
  }

  @Test func aNeedleSetAgreesWithAComparisonAtEachPosition() {
    var random: SeededRandom = SeededRandom(seed: 1)
    for round in 0..<500 {
      let texts: [[UInt8]] = (0..<3).map { _ in Self.text(count: Int(random.below(40)), &random) }
      let needles: [[UInt8]] = (0..<12).map { Self.needle(from: texts[$0 % 3], countMax: 9, &random) }
      var set: NeedleSet = NeedleSet(needles)
      for text in texts {
        let found: [Bool] = set.search(text)
        let expected: [Bool] = needles.map { needle in (0...text.count).contains { text[$0...].starts(with: needle) } }
        #expect(set.numbers.map { found[$0] } == expected, "round \(round)")
      }
    }
  }

  /// The longest needles are more than one pass takes.
  @Test(arguments: [(1, 12), (2, 40), (3, 40), (4, 600), (5, 600), (6, 60_000)] as [(UInt64, UInt64)])
  func manyTermsAnswerAsEachOneAlone(seed: UInt64, needleBytesMax: UInt64) {
    var random: SeededRandom = SeededRandom(seed: seed)
    let texts: [[UInt8]] = (0..<3).map { _ in Self.text(count: 60_000, &random) }
    let part: [UInt8] = Self.needle(from: texts[0], countMax: needleBytesMax, &random)
    let sample: AttributeMap = item(["s": .string(texts[0]), "b": .binary(texts[1]), "p": .string(part)])
    func path(_ name: String) -> Condition.Operand { .path(DocumentPath(name: Array(name.utf8))) }
    let wholes: [Condition.Operand] = [path("s"), path("b"), .value(.string(texts[2])), path("missing")]
    let terms: [Condition.Node] = (0..<240).map { place in
      let needle: [UInt8] = Self.needle(from: texts[place % 4 % 3], countMax: needleBytesMax, &random)
      let isBinary: Bool = (place % 4 == 1) != random.chance(1, in: 10)
      let literal: Condition.Operand = .value(isBinary ? .binary(needle) : .string(needle))
      let term: Condition.Node = .contains(wholes[place % 4], random.chance(1, in: 10) ? path("p") : literal)
      return Condition(term).evaluate(sample) ? term : .not(term)
    }
    #expect(Condition(.all(terms)).evaluate(sample))
    #expect(!Condition(.any(terms.reversed().map { .not($0) })).evaluate(sample))
  }
}
