package import Telemetry

/// What a node counts for each frame and turn.
package struct NodeCounters {
  let requests: Counter
  let answers: Counter
  let turns: Counter

  package init(_ registry: inout MetricRegistry) {
    requests = registry.counter(
      "gantry_node_requests_total", help: "Operations received from coordinators and other nodes.")
    answers = registry.counter("gantry_node_answers_total", help: "Operations answered.")
    turns = registry.counter(
      "gantry_node_turns_total", help: "Event loop turns that polled every replica.")
  }
}
