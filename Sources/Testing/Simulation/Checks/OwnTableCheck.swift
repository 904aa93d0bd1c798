import Catalog
import Coordinator
import Environment
import Messages

/// A check that creates a table for itself, and calls it through any coordinator.
protocol OwnTableCheck: SimulationCheck {
  var region: SimulatedRegion { get }
  var random: SeededRandom { get set }
  var isRunning: Bool { get set }
  var underWay: Int { get set }
}

extension OwnTableCheck {
  func stop() { isRunning = false }

  func call(_ call: Call, _ completion: @escaping (CallOutcome) -> Void) {
    underWay += 1
    let router = random.index(region.cluster.options.coordinators)
    region.bundler.submit(call, via: router) { [self] outcome in
      underWay -= 1
      completion(outcome)
    }
  }

  /// Tries until the table exists, or the check stops.
  func create(_ definition: TableDefinition, createdAtMs: UInt64, idByte: UInt8, then use: @escaping (Table) -> Void) {
    guard isRunning else { return }
    let unique = [UInt8](repeating: idByte, count: 16)
    call(.createTable(definition, createdAtMs: createdAtMs, uniqueID: unique)) { [self] outcome in
      if case .catalog(.table(let made)) = outcome { return use(made) }
      region.cluster.schedule(after: .milliseconds(100)) { [self] in
        create(definition, createdAtMs: createdAtMs, idByte: idByte, then: use)
      }
    }
  }
}
