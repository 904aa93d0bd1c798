internal import SampleData

/// JSON with gaps. Its fixed pieces are ready bytes, so a request costs a few copies.
struct Template: Sendable, Equatable {
  enum Part: Equatable {
    case bytes([UInt8])
    /// Bytes that only a check wants. They tell the lines of the file.
    case note([UInt8])
    /// By its place among the named values.
    case value(Int)
    case number(Counter, NumberFormula)
    case random(Alphabet, length: ClosedRange<Int>)
    case next(String, SharedCounters)
    case uuid
    case now
    /// Within a text.
    case answerText(AnswerPath)
    /// In place of a whole JSON value.
    case answerJSON(AnswerPath)
    indirect case repeated(Repeat)
    /// Replaces the comma behind the last element. If it needs elements and answers gave none, nothing was found.
    case endOfList(needsElements: Bool)
  }

  enum Counter: Equatable {
    case value(Int)
    /// Of the item or the element.
    case place
    case unique
  }

  enum Alphabet: String {
    case letters, digits, bytes, filler
  }

  struct Repeat: Equatable {
    static let elementsMax = 1_000

    enum Elements: Equatable {
      case count(ClosedRange<Int>)
      case answer(AnswerPath)
    }

    var elements: Elements
    /// The values that each element draws again.
    var varied: [Int]
    /// With its comma.
    var each: Template
  }

  private(set) var parts: [Part] = []

  mutating func append(_ part: Part) {
    if case .bytes(let more) = part, case .bytes(var last)? = parts.last {
      parts.removeLast()
      last += more
      parts.append(.bytes(last))
    } else {
      parts.append(part)
    }
  }

  mutating func append(json: String) { append(.bytes(Array(json.utf8))) }

  mutating func append(contentsOf other: Template) { for part in other.parts { append(part) } }

  func between(_ opening: String, _ closing: String) -> Template {
    var whole = Template(.bytes(Array(opening.utf8)))
    whole.append(contentsOf: self)
    whole.append(json: closing)
    return whole
  }

  /// The named values in a text.
  var usedValues: [Int] {
    parts.compactMap { part in
      switch part {
      case .value(let place), .number(.value(let place), _): place
      default: nil
      }
    }
  }
}

extension Template {
  init(_ part: Part) { parts = [part] }

  init(json: String) { self.init(.bytes(Array(json.utf8))) }
}
