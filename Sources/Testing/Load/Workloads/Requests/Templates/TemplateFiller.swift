internal import Dates
internal import Environment
internal import Items
internal import OS
internal import SampleData
internal import Synchronization

/// Fills the templates of one operation or item. It keeps its memory from one to the next.
struct TemplateFiller {
  private struct Draw {
    var number: Int?
    var text: [UInt8] = []
    var hasText = false
  }

  /// It begins at the time in microseconds, beyond the numbers of earlier runs.
  private static let unique = Atomic(EpochTime.nowMs * 1_000)
  private static let uuidSalt = UInt64.random(in: 0 ... .max)
  private static let redrawsMax = 20

  var random: SeededRandom
  /// What `{number}` stands for.
  var place = 0
  /// By step.
  var answers: [JSONValue] = []
  private let values: [NamedValue]
  /// A check has no answers. It gets `1` for a text and null for anything else, and the longest lists. It leaves
  /// the counters alone.
  private let isCheck: Bool
  private var draws: [Draw]
  /// The places in ``draws`` that may hold something.
  private var drawn: [Int] = []
  private var taken: [(family: Int, number: Int)] = []
  private var element = JSONValue.null
  private var pick: Int?

  init(_ values: [NamedValue], random: SeededRandom = SeededRandom(seed: 1), isCheck: Bool = false) {
    (self.values, self.random, self.isCheck) = (values, random, isCheck)
    draws = Array(repeating: Draw(), count: values.count)
  }

  /// Forgets the draws of the last operation or item.
  mutating func reset() {
    while let value = drawn.popLast() { set(value, to: nil) }
    taken.removeAll(keepingCapacity: true)
  }

  /// With nil, the value's next use draws it.
  mutating func set(_ value: Int, to number: Int?) {
    draws[value].number = number
    draws[value].hasText = false
    guard let number else { return }
    drawn.append(value)
    if let family = values[value].family { taken.append((family, number)) }
  }

  /// For checks, and for templates that use no answers.
  mutating func filled(_ template: Template, capacity: Int = 0) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(capacity)
    append(template, to: &bytes)
    return bytes
  }

  private mutating func append(_ template: Template, to bytes: inout [UInt8]) {
    do { try fill(template, into: &bytes) } catch { fatalError("A template without earlier steps needs an answer.") }
  }

  mutating func fill(_ template: Template, into bytes: inout [UInt8]) throws(AnswerPath.Gap) {
    for part in template.parts {
      switch part {
      case .bytes(let fixed): bytes += fixed
      case .note(let note): if isCheck { bytes += note }
      case .value(let value): appendText(of: value, to: &bytes)
      case .number(.value(let value), let formula): bytes.append(number(of: value), by: formula)
      case .number(.place, let formula): bytes.append(place, by: formula)
      case .number(.unique, let formula): bytes.append(Self.nextUnique(), by: formula)
      case .random(let alphabet, let length): append(random.number(in: length), of: alphabet, to: &bytes)
      case .next(let name, let counters):
        bytes.append(isCheck ? Self.nextUnique() % 10_000_000_000 : counters.next(name), digits: 10)
      case .uuid: Self.appendUUID(to: &bytes)
      case .now: bytes.append(plain: CalendarTime(seconds: EpochTime.nowMs / 1_000).iso)
      case .answerText(let path): try path.append(isCheck ? .text("1") : json(at: path), to: &bytes)
      case .answerJSON(let path): bytes += try (isCheck ? JSONValue.null : json(at: path)).serialized
      case .repeated(let list): try fill(list, into: &bytes)
      case .endOfList(let needsElements):
        if needsElements, bytes.last == UInt8(ascii: "[") { throw .nothingFound }
        if bytes.last == UInt8(ascii: ",") { bytes.removeLast() }
        bytes.append(UInt8(ascii: "]"))
      }
    }
  }

  private mutating func fill(_ list: Template.Repeat, into bytes: inout [UInt8]) throws(AnswerPath.Gap) {
    let outer = (place: place, element: element, draws: list.varied.map { draws[$0] })
    let elements = try elements(of: list)
    for value in list.varied { makeRoom(for: elements.count, of: values[value]) }
    var written: Set<[UInt8]> = []
    for next in elements.enumerated() {
      (place, element) = (next.offset, next.element)
      for value in list.varied { set(value, to: nil) }
      let start = bytes.count
      try fill(list.each, into: &bytes)
      if case .answer = list.elements, !written.insert(Array(bytes[start...])).inserted {
        bytes.removeSubrange(start...)
      }
    }
    (place, element) = (outer.place, outer.element)
    for (value, draw) in zip(list.varied, outer.draws) { draws[value] = draw }
  }

  private mutating func elements(of list: Template.Repeat) throws(AnswerPath.Gap) -> [JSONValue] {
    switch list.elements {
    case .count(let range):
      return Array(repeating: element, count: isCheck ? range.upperBound : random.number(in: range))
    case .answer(let path):
      if isCheck { return [.null] }
      let found = try json(at: path)
      guard let elements = AnswerPath.elements(of: found, behind: path.components.last) else {
        throw .unusable(path.text)
      }
      return elements
    }
  }

  private mutating func json(at path: AnswerPath) throws(AnswerPath.Gap) -> JSONValue {
    // One pick serves the operation, so that `any` gives both halves of a key from one item.
    let pick = pick ?? Int(random.next() >> 1)
    self.pick = pick
    return try path.json(in: path.step.map { answers[$0] } ?? element, pick: pick)
  }

  private mutating func number(of place: Int) -> Int {
    if let number = draws[place].number { return number }
    var number = values[place].numbers.next(&random)
    if isTaken(number, values[place].family) { number = freeNumber(of: values[place]) }
    set(place, to: number)
    return number
  }

  private func isTaken(_ number: Int, _ family: Int?) -> Bool {
    taken.contains { $0.number == number && $0.family == family }
  }

  private mutating func freeNumber(of value: NamedValue) -> Int {
    makeRoom(for: 1, of: value)
    for _ in 0..<Self.redrawsMax {
      let number = value.numbers.next(&random)
      if !isTaken(number, value.family) { return number }
    }
    return value.numbers.ranges.joined().first { !isTaken($0, value.family) } ?? value.numbers[0]
  }

  /// A family that has too few numbers left begins again.
  private mutating func makeRoom(for count: Int, of value: NamedValue) {
    guard taken.count(where: { $0.family == value.family }) + count > value.numbers.count else { return }
    taken.removeAll { $0.family == value.family }
  }

  private mutating func appendText(of value: Int, to bytes: inout [UInt8]) {
    if draws[value].hasText {
      bytes += draws[value].text
      return
    }
    let (number, start) = (number(of: value), bytes.count)
    switch values[value].form {
    case .whole: bytes.append(plain: String(number))
    case .amount(let range): bytes.append(plain: range.text(number))
    case .choice(let choices): bytes += choices[number]
    case .letters: append(number, of: .letters, to: &bytes)
    case .time(let time): bytes.append(plain: time.text(offset: number, nowMs: UInt64(EpochTime.nowMs)))
    case .pattern(let template): append(template, to: &bytes)
    }
    draws[value].text.removeAll(keepingCapacity: true)
    draws[value].text += bytes[start...]
    draws[value].hasText = true
  }

  private mutating func append(_ count: Int, of alphabet: Template.Alphabet, to bytes: inout [UInt8]) {
    switch alphabet {
    case .letters: FieldText.appendUnique(count, &random, to: &bytes)
    case .filler: bytes += [UInt8](repeating: UInt8(ascii: "x"), count: count)
    case .digits: for _ in 0..<count { bytes.append(UInt8(ascii: "0") + UInt8(random.below(10))) }
    case .bytes: bytes += Base64.encode((0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) })
    }
  }

  private static func nextUnique() -> Int { unique.add(1, ordering: .relaxed).newValue }

  private static func appendUUID(to bytes: inout [UInt8]) {
    var random = SeededRandom(seed: uuidSalt &+ UInt64(nextUnique()))
    for mark in "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".utf8 {
      let digit = UInt8(random.next() & 15)
      bytes.append(mark != UInt8(ascii: "x") ? mark : digit + (digit < 10 ? 48 : 87))
    }
  }
}
