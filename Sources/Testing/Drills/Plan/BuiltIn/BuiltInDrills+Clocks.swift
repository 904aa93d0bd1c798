/// Wall clocks that are wrong.
extension BuiltInDrills {
  static let clockJump = """
    # One after the other, each process's wall clock jumps a day ahead or behind. A day is the stream retention period.
    # No single clock decides the age of data, so nothing is deleted early. Clients and stream readers notice nothing.
    title: Clocks are wrong by a day
    topology: global-mirror
    load:
      workload: ris-day
      set: [patients=100, readsPerMonth=1000000]
      rate: 100
      duration: 45s
    timeline:
      - {at: 3s, fault: clock, target: leader, offset: 24h, duration: 4s}
      - {at: 8s, fault: clock, target: leader, offset: -24h, duration: 4s}
      - {at: 13s, fault: clock, target: us-c1, offset: 24h, duration: 4s}
      - {at: 18s, fault: clock, target: us-c1, offset: -24h, duration: 4s}
      - {at: 23s, fault: clock, target: eu-n1, offset: 24h, duration: 4s}
      - {at: 28s, fault: clock, target: eu-n1, offset: -24h, duration: 4s}
      - {at: 33s, fault: clock, target: eu-c1, offset: 24h, duration: 3s}
      - {at: 37s, fault: clock, target: eu-c1, offset: -24h, duration: 3s}
    expect:
      lost_acknowledged_writes: 0
      errors_max: 0
      converged_within_s: 20
      sink_equal: true
      regions_equal: true
      stream_complete: true
    selftest:
      without: clocks that are right
      timeline:
        - {at: 5s, fault: clock, target: nodes, offset: 24h}
        - {at: 8s, fault: kill, target: nodes, duration: 2s}
      missed: [stream_complete]

    """
}
