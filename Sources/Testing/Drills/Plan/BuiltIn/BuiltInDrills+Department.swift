extension BuiltInDrills {
  static let department: String = """
    # HL7 messages arrive while each part of their way is killed in turn. The sender repeats some of them, and every one that
    # got no answer, but never a refused one. Each must count once in the items, the audit and PostgreSQL.
    title: A department's messages, while gateway, coordinators, leaders and sink are killed
    topology: department-ha
    load:
      messages: 10000
      rate: 50
      duration: 120s
      answer_within: 3s
    timeline:
      - {at: 8s, fault: kill, target: gateway, duration: 2s}
      - {at: 20s, fault: kill, target: c1, duration: 3s}
      - {at: 32s, fault: kill, target: leader, duration: 3s}
      - {at: 44s, fault: kill, target: sink, duration: 3s}
      - {at: 60s, fault: kill, target: c2, duration: 3s}
      - {at: 72s, fault: kill, target: gateway, duration: 2s}
      - {at: 84s, fault: kill, target: leader, duration: 3s}
      - {at: 96s, fault: kill, target: sink, duration: 3s}
    expect:
      lost_acknowledged_writes: 0
      messages_applied_once: true
      errors_max: 0
      converged_within_s: 30
      sink_equal: true
    selftest:
      without: control ids that stay the same in a repeat
      renumber_repeats: true
      missed: [messages_applied_once]

    """
}
