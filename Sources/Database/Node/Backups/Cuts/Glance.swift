import Environment
import Messages

/// Asks every node for its ``ArchiveMark``. It stands in for a probe while all archived tables are idle.
///
/// A probe sees every change that any node had applied before it. A later change is applied by some node before it is
/// acknowledged. So the probe's result holds for as long as all nodes repeat the marks that they gave before it.
struct Glance {
  let startedAtMs: UInt64
  private let deadline: Instant
  private let requests: [UInt64]
  private var answers: [Answer?]

  /// A probe may have to follow within the same second.
  private static let timeout = Span.milliseconds(200)

  init(at nodes: [NodeID], by archiver: Archiver, now: Instant, atMs: UInt64) {
    startedAtMs = atMs
    deadline = now + Self.timeout
    requests = nodes.map { _ in archiver.numbers.take() }
    answers = nodes.map { _ in nil }
    for (id, peer) in zip(requests, nodes) {
      archiver.node.requests.ask(
        Request(id: id, shard: .metadata, operation: .feature(AskArchiveMark())), of: peer, now: now)
    }
    archiver.node.wantsTurn = true
  }

  mutating func take(_ response: Response) {
    if let place = requests.firstIndex(of: response.id) { answers[place] = response.answer }
  }

  func isOver(now: Instant) -> Bool { deadline <= now || answers.allSatisfy { $0 != nil } }

  /// Nil unless every node has given one.
  var marks: [ArchiveMark]? {
    let marks = answers.compactMap { $0.flatMap { ArchiveMark($0) } }
    return marks.count == answers.count ? marks : nil
  }
}
