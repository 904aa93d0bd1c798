import Catalog
import Coordinator
import Environment

extension SimulatedCluster {
  /// Makes the call until `isDone` accepts its outcome and the coordinator's catalog.
  ///
  /// - Parameter router: chooses the coordinator of each attempt.
  func repeating(_ call: Call, via router: @escaping () -> Int, until isDone: @escaping (CallOutcome, Catalog) -> Bool)
  {
    let chosen: Int = router()
    submit(call, via: chosen) { [self] outcome in
      if let catalog: Catalog = coordinator(chosen)?.catalog, catalog.shardMap != nil, isDone(outcome, catalog) {
        return
      }
      schedule(after: .milliseconds(300)) { [self] in repeating(call, via: router, until: isDone) }
    }
  }
}
