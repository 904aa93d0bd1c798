// What the reader of a report starts from: memberwise initialisers are not visible outside this target.

extension RunReport {
  package static var empty: RunReport {
    RunReport(settings: .empty, startedAt: "", elapsedMs: 0, total: .empty, cpuMicrosecondsPerOperation: 0)
  }
}

extension RunSettings {
  package static var empty: RunSettings {
    RunSettings(workload: "", seed: 0, endpoints: [], clients: 0, durationMs: 0, warmUpMs: 0)
  }
}

extension OperationReport {
  package static var empty: OperationReport { OperationReport(kind: "", latency: .empty, serviceTime: .empty) }
}

extension LatencySummary {
  package static var empty: LatencySummary { LatencySummary() }
}

extension SecondReport {
  package static var empty: SecondReport { SecondReport(atSeconds: 0, total: .empty) }
}

extension SecondValues {
  package static var empty: SecondValues { SecondValues() }
}

extension ErrorCount {
  package static var empty: ErrorCount { ErrorCount(type: "", count: 0) }
}
