/// Clients that ask for a lot.
extension BuiltInDrills {
  static let heavyScan = """
    # A filter of a hundred operands over a large table: the most work that one request can ask for. Pages end by time as
    # well as by size, and nodes serve other requests between pages.
    title: Readers scan a large table
    topology: bare
    load:
      set: [keys=24]
      duration: 25s
    timeline:
      - {at: 4s, fault: scan, readers: 4, duration: 15s}
    expect:
      lost_acknowledged_writes: 0
      linearizable: true
      unavailable_ms_max: 1000
      errors_max: 0
      p99_ms_max: 100
      converged_within_s: 20
      elections_max: 0
    selftest:
      without: a leader that keeps running
      timeline:
        - {at: 4s, fault: scan, readers: 4, duration: 15s}
        - {at: 6s, fault: pause, target: leader, duration: 4s}
      missed: [p99_ms_max, elections_max]

    """
}
