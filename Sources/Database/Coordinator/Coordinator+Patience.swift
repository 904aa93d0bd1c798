import Bytes
import DequeModule
import Environment
import Messages

/// When a request without an answer is given up. A silent node is left soon, but a slow one is not asked twice.
extension Coordinator {
  private static let renewalsMax = 3
  /// A request may take so many times as long as the slowest one of its link.
  private static let slowestFactor: UInt64 = 3
  private static let slowSpan = Span.seconds(2)
  private static let avoidedSpan = Span.seconds(10)

  func noteLateAnswer(from node: NodeID, now: Instant) {
    guard let position = link(to: node) else { return }
    links[position].slowUntil = now + Self.slowSpan
    links[position].avoidedUntil = .zero
  }

  func giveUpAttempts(now: Instant) {
    while let attempt = attempts.first {
      let token = requests[attempt.request]
      guard token == nil || attempt.endsAt <= now else { break }
      attempts.removeFirst()
      guard let token, let call = calls[token] else { continue }
      let isServed = isStillServed(call, renewals: attempt.renewals, now: now)
      if !isServed { doubtNode(of: call, now: now) }
      if isServed || mayFillItsLink(call, now: now) {
        attempts.append((now + configuration.attemptTimeout, attempt.request, attempt.renewals + 1))
      } else {
        answerLost(token, now: now)
      }
    }
  }

  /// Another leader and another way to the node are looked for.
  private func doubtNode(of call: PendingCall, now: Instant) {
    if !knowsOtherLeader(than: call) { leaders[call.shard] = nil }
    if let node = call.sentTo { noteSilence(of: node, now: now) }
  }

  func noteSilence(of node: NodeID, now: Instant) {
    guard let position = link(to: node) else { return }
    links[position].avoidedUntil = now + Self.avoidedSpan
    detours.doubt(node)
  }

  /// Whether a leader has answered that is not the node which has the call's request.
  private func knowsOtherLeader(than call: PendingCall) -> Bool {
    leaders[call.shard].map { $0.isCertain && $0.node != call.sentTo } ?? false
  }

  /// A node that many ask for long pages or large items is slow with each, and to ask again would only add to its work. It answers others
  /// meanwhile, unlike one that stands still or is cut off.
  private func isStillServed(_ call: PendingCall, renewals: Int, now: Instant) -> Bool {
    guard let link = links.first(where: { $0.node == call.firstHop }), call.isEventual || !knowsOtherLeader(than: call)
    else { return false }
    if now < link.slowUntil { return true }
    guard now.since(link.heardAt) < configuration.attemptTimeout else { return false }
    let othersTookAsLong =
      now.since(link.slowest.at) < Self.slowSpan
      && now.since(call.sentAt).nanoseconds < Self.slowestFactor * link.slowest.time.nanoseconds
    let mayTakeLong = call.isPage || call.charge?.isKnownLarge == true
    return othersTookAsLong || (mayTakeLong && renewals < Self.renewalsMax)
  }

  /// A narrow link is silent while one large item passes, and copies would only fill it. So such a request is given up only
  /// for something better: another replica, another leader, or a detour.
  private func mayFillItsLink(_ call: PendingCall, now: Instant) -> Bool {
    guard call.charge?.isLarge == true, let node = call.sentTo, let hop = call.firstHop.flatMap(link(to:)) else {
      return false
    }
    let isSilent = now.since(links[hop].heardAt) >= configuration.attemptTimeout
    let mayTryOtherReplica = call.isEventual && call.misses == 0
    let hasNewDetour = call.firstHop == node && detours.relay(for: node) != nil
    return isSilent && !mayTryOtherReplica && !hasNewDetour && !knowsOtherLeader(than: call)
  }

  func noteAnswerTime(of call: PendingCall, now: Instant) {
    let time = now.since(call.sentAt)
    guard time.nanoseconds * Self.slowestFactor > configuration.attemptTimeout.nanoseconds,
      let position = call.firstHop.flatMap(link(to:))
    else { return }
    let known = links[position].slowest
    let isHalfForgotten = 2 * now.since(known.at).nanoseconds >= Self.slowSpan.nanoseconds
    if time >= known.time || isHalfForgotten { links[position].slowest = (time, now) }
  }
}
