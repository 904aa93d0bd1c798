internal import Expressions
internal import Items
internal import TableKit

/// What one part of a call did, whether it was written with expressions, with legacy parameters or in PartiQL.
struct Access: Sendable {
  enum Verb: String, Sendable { case get, put, update, delete, check, query, scan }

  enum Outcome: Sendable {
    case done
    /// Its condition was false.
    case refused
    /// Another part of its transaction was refused.
    case cancelled
  }

  enum Target: Sendable { case present, missing, created, deleted }

  typealias Change = (path: DocumentPath, change: UpdateExpression.Change)

  var verb: Verb
  var table: TableDesign
  let source: TableDesign.Source
  /// The item of a put, the key attributes that a query fixes, or else the key.
  var keyed = AttributeMap()
  var changes: [Change] = []
  /// Or the filter.
  var condition: Condition.Node?
  var projection: [DocumentPath] = []
  /// Members of the request that hold no data.
  var options = JSONValue.null
  /// The names that needed a placeholder or quotes. Nil if any may need one.
  var escapedNames: Set<AttributeName>?
  var isStatement = false
  /// A statement without parameters.
  var hasLiterals = false
  var returning: String?
  var page = SeenPage()

  var outcome = Outcome.done
  var before: AttributeMap?
  var after: AttributeMap?
  /// Tells the kinds of keys in its table apart.
  var entity = 0
  /// How many parts of its call it stands for.
  var count = 1
  var sharesPartition = false
  /// The replay may or may not find its item.
  var ignoresExistence = false
  /// Keys of indexes that only the replay changes.
  var stirredKeys: [AttributeName] = []

  var isRange: Bool { verb == .query || verb == .scan }
  var writes: Bool { outcome == .done && [.put, .update, .delete].contains(verb) }

  var target: Target {
    if isRange { return .present }
    return before == nil ? (after == nil ? .missing : .created) : after == nil ? .deleted : .present
  }

  var itemBytes: Int { (after ?? before ?? keyed).sizeBytes }
  var paths: [DocumentPath] { projection + changes.flatMap { [$0.path] + $0.change.sources } }

  /// Equal for accesses that the same line of a program makes.
  var wording: Int {
    var paths = paths
    condition?.visitPaths { paths.append($0) }
    var hasher = Hasher()
    hasher.combine(Set(paths.map(\.topLevelName)))
    hasher.combine(options.only("ConsistentRead", "ReturnValues", "Select", "ScanIndexForward"))
    hasher.combine(entity)
    hasher.combine(condition == nil)
    hasher.combine(page.bound?.form)
    return hasher.finalize()
  }

  /// The write that restores the item, if this one replaces values and thereby changes the item's write units.
  var reversal: Access? {
    guard let before, let after, before.writeUnits != after.writeUnits else { return nil }
    var reversal = self
    (reversal.before, reversal.after) = (after, before)
    if verb == .put { reversal.keyed = before }
    reversal.changes = changes.map { path, change in
      switch change {
      case .remove, .set(.operand(.value)): (path, path.value(in: before).map { .set(.operand(.value($0))) } ?? .remove)
      default: (path, change)
      }
    }
    guard verb == .update else { return reversal }
    let restored = try? UpdateExpression(changes: reversal.changes).apply(to: after)
    return restored?.writeUnits == before.writeUnits ? reversal : nil
  }

  /// Prepares for a name that the recorded request did not have. It may be a reserved word.
  mutating func mention(_ name: AttributeName) {
    if !isStatement, var context = try? ExpressionContext(names: nil, values: nil),
      (try? Projection.parse(name, context: &context)) != nil
    {
      return
    }
    escapedNames?.insert(name)
  }

  /// False if the outcome does not fit ``before``: another call changed the item in between.
  mutating func end(_ outcome: Outcome) -> Bool {
    (self.outcome, after) = (outcome, before)
    if isStatement, verb == .put, (outcome == .refused) != (before != nil) { return false }
    if isStatement, before == nil, verb != .put, verb != .get, (outcome == .refused) == (verb == .delete) {
      return false
    }
    guard writes else { return true }
    after = verb == .delete ? nil : verb == .put ? keyed : before ?? keyed
    guard !changes.isEmpty else { return true }
    after = try? UpdateExpression(changes: changes).apply(to: before ?? keyed, exists: before != nil)
    return after != nil
  }
}

extension UpdateExpression.Change {
  /// The paths that it reads.
  var sources: [DocumentPath] {
    func paths(_ operand: UpdateExpression.Operand) -> [DocumentPath] {
      switch operand {
      case .path(let path): [path]
      case .value: []
      case .ifNotExists(let path, let other): [path] + paths(other)
      case .listAppend(let left, let right): paths(left) + paths(right)
      }
    }
    switch self {
    case .set(.operand(let operand)): return paths(operand)
    case .set(.sum(let left, let right)), .set(.difference(let left, let right)): return paths(left) + paths(right)
    default: return []
    }
  }
}

extension DocumentPath {
  var hasIndex: Bool { components.contains { if case .index = $0 { true } else { false } } }
}
