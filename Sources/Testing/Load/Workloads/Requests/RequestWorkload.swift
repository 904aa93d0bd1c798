internal import Environment
internal import Items
internal import ReportKit

/// A workload of the user's own requests.
package struct RequestWorkload: Sendable, Equatable {
  struct ItemGroup: Equatable {
    var table: String
    /// Each combination of these values has the same number of items.
    var combined: [Int]
    var count: Int
    var item: Template
    var line: Int
  }

  /// The `CreateTable` requests of the file.
  var definitions: [JSONValue] = []
  /// All that it defines or uses, with their prefix.
  var tableNames: [String] = []
  var values: [NamedValue] = []
  var groups: [ItemGroup] = []
  /// The variants of a pattern share its name.
  var patterns: [AccessPattern] = []

  /// The names of the patterns, each once.
  var kinds: [String] {
    var seen = Set<String>()
    return patterns.map(\.name).filter { seen.insert($0).inserted }
  }

  var mayWrite: Bool { patterns.contains { $0.steps.contains { !$0.isRead } } }

  /// An item depends on the seed and its number alone, so any thread can make it.
  func item(_ number: Int, of group: Int, seed: UInt64, isCheck: Bool = false) -> [UInt8] {
    var filler = TemplateFiller(values, isCheck: isCheck)
    filler.place = number
    filler.random = SourcePlace(seed: seed, thread: number, threads: 1).random(purpose: UInt64(group) + 1)
    var stride = groups[group].count
    for value in groups[group].combined {
      let numbers = values[value].numbers
      stride /= numbers.count
      filler.set(value, to: numbers[number / stride % numbers.count])
    }
    return filler.filled(groups[group].item)
  }
}

/// Requests that follow each other, and are measured as one operation.
struct AccessPattern: Equatable {
  struct Step: Equatable {
    var name: String?
    var operation: DataOperation
    var request: Template
    var line: Int
    var pagesMax: Int
    var expected: ItemRefusals
    var conflictShareMax: Double
    var usesAnswers: Bool
    var answerMembers: [String]
    /// Whether a later step uses its answer.
    var isUsed = false
    /// Whether its statements only read.
    var isSelect = false

    var isRead: Bool { call([]).isRead }

    func call(_ body: [UInt8]) -> WireCall {
      var call = WireCall(operation.rawValue, body: body)
      call.expected = expected
      call.conflictShareMax = conflictShareMax
      call.isSelect = isSelect
      return call
    }
  }

  var name: String
  var weight: Double
  var steps: [Step]

  /// Whether an answer can lead to a further request.
  var mayGoOn: Bool { steps.count > 1 || steps[0].pagesMax > 1 || steps[0].operation.isBatch }
}
