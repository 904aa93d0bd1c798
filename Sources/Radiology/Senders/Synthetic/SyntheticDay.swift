internal import Client
internal import HL7

/// The endless messages of made-up visits, in the order of their times.
package struct SyntheticDay: Sequence, IteratorProtocol, Sendable {
  private let seed: UInt32
  private let hasForms: Bool
  private var nextVisit: Int
  private var waiting: [SyntheticMessage] = []

  package init(seed: UInt32, startMs: Int, hasForms: Bool = false) {
    (self.seed, self.hasForms) = (seed, hasForms)
    nextVisit = startMs / SyntheticVisit.intervalMs
  }

  package mutating func next() -> SyntheticMessage? {
    while (waiting.first?.timeMs ?? Int.max) >= nextVisit * SyntheticVisit.intervalMs {
      waiting += SyntheticVisit(nextVisit, seed: seed, hasForms: hasForms).messages
      waiting.sort { ($0.timeMs, $0.visit) < ($1.timeMs, $1.visit) }
      nextVisit += 1
    }
    return waiting.removeFirst()
  }

  /// The messages of one visit, which begins so many minutes after 1970.
  package static func visit(_ number: Int, seed: UInt32) -> [SyntheticMessage] {
    SyntheticVisit(number, seed: seed).messages
  }

  /// A message that gives the report of a visit with an exam other findings. The day itself never sends it.
  package static func correction(ofVisit number: Int, seed: UInt32) -> SyntheticMessage {
    var visit = SyntheticVisit(number, seed: seed)
    visit.report("C")
    return visit.messages[visit.messages.count - 1]
  }

  /// Sends each message at its time, until the task is cancelled. It begins with the visits that are under way. After a
  /// restart these messages are repeats, so it needs no memory.
  package static func play(
    seed: UInt32, hasForms: Bool, to client: MLLPClient, scanner: SyntheticScanner?, trouble: @Sendable (String) -> Void
  ) async throws {
    let (studies, queue) = AsyncStream<SyntheticStudy>.makeStream(
      bufferingPolicy: .bufferingNewest(SenderLimits.deferredStudiesMax))
    async let _ = scanner?.play(studies, trouble: trouble)
    let startMs: Int = HL7Time.now.ms - SyntheticVisit.lengthMax * SyntheticVisit.intervalMs
    var deferred: [SyntheticMessage] = []
    for message: SyntheticMessage in SyntheticDay(seed: seed, startMs: startMs, hasForms: hasForms) {
      try await TaskTimer.sleep(for: .milliseconds(Swift.max(0, message.timeMs - HL7Time.now.ms)))
      var isTold: Bool = false
      let answer: GatewayAnswer = try await client.deliver(message.bytes) { (error: any Error) in
        if !isTold { trouble("\(error)") }
        isTold = true
      }
      if !answer.isAccepted { trouble("\(answer.controlID) was refused: \(answer.text)") }
      if let study = message.study { queue.yield(study) }
      // A form waits for the document store without holding up the day.
      if hasForms, answer.code == "AR" {
        deferred = deferred.suffix(SenderLimits.deferredFormsMax - 1) + [message]
      } else if let form = deferred.first, let again = try? await client.send(form.bytes), again.code != "AR" {
        deferred.removeFirst()
      }
    }
  }
}
