import Catalog
import Environment
import Items
import Messages

/// The rounds of `TransactGetItems` (TRAPS 35).
///
/// One shard reads its items as of one entry. With several shards a second round checks that no item has changed or was
/// locked. All items then had these values at the moment between the rounds.
struct ReadTransaction: Procedure {
  private enum Stage {
    case starting, reading, validating
  }

  private let keys: [RowKey]
  private var participants: [Participant] = []
  private var items: [EncodedItem?]
  private var stage: Stage = .starting
  /// A new leader has no watches and reports a change. So a failed second round starts over, a few times.
  private var restartsLeft: Int = 2

  init(_ keys: [RowKey]) {
    self.keys = keys
    items = keys.map { _ in nil }
  }

  var load: ProcedureLoad? { ProcedureLoad(key: keys[0], bytesCarried: 0) }

  mutating func next(after results: [StepResult], _ context: inout ProcedureContext) -> ProcedureRound {
    guard stage != .starting else { return read(context.map) }
    guard !results.contains(where: \.metClosedShard) else {
      // Children have no watches (TRAPS 60). Each such restart has a newer map, so it is not counted.
      Probes.hit(.transactionStartsOverAfterASplit)
      return read(context.map)
    }
    var findings: [ItemFinding] = keys.map { _ in .unchanged }
    var validations: [ProcedureStep] = []
    for (participant, result) in zip(participants, results) {
      switch result.transaction {
      case .items(let part, let index):
        participant.insert(part, into: &items)
        let validation: ValidateRead = ValidateRead(keys: participant.part(of: keys), index: index)
        validations.append(ProcedureStep(validation, to: participant.shard))
      case .findings(let part): participant.insert(part, into: &findings)
      case .done: break
      default: return .finish(result.failureWithoutEffect(at: participant.shard))
      }
    }
    if findings.contains(.conflict) {
      guard stage == .validating, restartsLeft > 0 else { return .finish(.transaction(.cancelled(findings))) }
      Probes.hit(.transactionalReadStartsOver)
      restartsLeft -= 1
      return read(context.map)
    }
    guard items.reduce(0, { $0 + ($1?.sizeBytes ?? 0) }) <= TransactionLimits.bytesMax else {
      return .finish(.failed(.invalid(TransactionLimits.tooLarge)))
    }
    guard validations.count > 1 else { return .finish(.transaction(.read(items))) }
    stage = .validating
    return .ask(validations)
  }

  private mutating func read(_ map: ShardMap) -> ProcedureRound {
    stage = .reading
    participants = Participant.all(of: keys, map)
    let watches: Bool = participants.count > 1
    return .ask(
      participants.map { ProcedureStep(ReadTogether(keys: $0.part(of: keys), watches: watches), to: $0.shard) })
  }
}
