extension BuiltInDrills {
  static let secretsRotation: String = """
    # Every secret is replaced under load. Then a node restarts, with its new certificate and only the new master key.
    title: Certificates, access keys and the master key are replaced
    topology: secure
    load:
      workload: ris-day
      set: [patients=200, readsPerMonth=2000000]
      duration: 24s
    timeline:
      - {at: 2s, fault: rotate, secret: certificates}
      - {at: 5s, fault: rotate, secret: access-keys, overlap: 5s}
      - {at: 9s, fault: rotate, secret: master-key}
      - {at: 14s, fault: restart, target: follower}
    expect:
      lost_acknowledged_writes: 0
      errors_max: 0
      converged_within_s: 20
      sink_equal: true
    selftest:
      without: an overlap of the old and the new access key
      timeline:
        - {at: 2s, fault: rotate, secret: access-keys, overlap: 0s}
        - {at: 7300ms, fault: rotate, secret: access-keys, overlap: 0s}
        - {at: 12600ms, fault: rotate, secret: access-keys, overlap: 0s}
      missed: [errors_max]

    """
}
