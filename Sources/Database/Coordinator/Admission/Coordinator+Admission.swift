import Bytes
import Environment
import Items
public import Messages

/// Admits requests by their bytes (docs/internals/requests.md).
///
/// Each link has two windows, one for small requests and one for large ones. So small ones never wait for large ones here.
extension Coordinator {
  /// What a request counts in a window while it is under way.
  struct Charge {
    let window: Int
    let bytes: Int
    /// False if its table has not answered yet, although it then counts as large.
    let isKnownLarge: Bool

    var isLarge: Bool { !window.isMultiple(of: 2) }
  }

  /// Stands for the work that every request makes, so that a window holds 512 small ones.
  private static let requestBytes = 4 << 10
  /// The calls of one table that may wait for one window while the process is crowded.
  private static let crowdedQueueMax = 64

  /// The usual size of the table's items, as gets have shown it; nil before the first one.
  public func usualItemBytes(of table: TableID) -> Int? { answerSizes.average(.item, of: table) }

  func charge(for call: PendingCall, to node: NodeID) -> Charge {
    let carried = call.bytesCarried
    let expected: Int? = if let (kind, table) = call.sizedAnswer { answerSizes.average(kind, of: table) } else { 0 }
    let known: Int? = expected.map { max($0, carried) }
    let bytes = known ?? max(ItemSize.bytesMax, carried)
    let isLarge = bytes >= Operation.largeBytesMin
    let window = 2 * (link(to: node) ?? 0) + (isLarge ? 1 : 0)
    while windows.count <= window { windows.append(Window()) }
    return Charge(window: window, bytes: Self.requestBytes + bytes, isKnownLarge: isLarge && known != nil)
  }

  /// False if the call has to wait because its window is full or others wait for it, or if it was refused.
  ///
  /// - Parameter turn: the window that has just let the call through.
  func admits(_ call: PendingCall, _ charge: Charge, turn: Int?, now: Instant) -> Bool {
    let mayGo = turn == charge.window || windows[charge.window].isFree
    let addsToUnreadAnswers = pressure.hasUnreadAnswers && charge.isKnownLarge
    if mayGo, !addsToUnreadAnswers { return true }
    // A change in doubt could not be refused. Steps of transactions hold locks that others wait for.
    guard let table = call.table, !call.isInDoubt else { return true }
    let addsToCrowd = pressure.isCrowded && windows[charge.window].queueLength(of: table) >= Self.crowdedQueueMax
    if addsToUnreadAnswers || addsToCrowd {
      finish(call.token, .failed(.overloaded))
    } else {
      call.request = nil
      call.sentTo = nil
      windows[charge.window].append(call, bytes: charge.bytes, of: table, now: now)
    }
    return false
  }

  func begin(_ charge: Charge, for call: PendingCall) {
    windows[charge.window].sent(bytes: charge.bytes)
    call.charge = charge
  }

  func endCharge(of call: PendingCall) {
    if let charge = call.charge.take() { windows[charge.window].ended(bytes: charge.bytes) }
  }

  /// - Parameter bytes: of the items that were moved for the call.
  func noteAnswer(to call: PendingCall, bytes: Int?, now: Instant) {
    if let charge = call.charge { windows[charge.window].answered(now: now) }
    if let bytes, let (kind, table) = call.sizedAnswer { answerSizes.note(bytes: bytes, kind, of: table) }
  }

  func sendQueued(now: Instant) {
    for window in windows.indices where windows[window].hasQueue {
      while let call = windows[window].takeNext() {
        if calls[call.token] === call { send(call.token, now: now, turn: window) }
      }
    }
  }

  func refuseSurplus(now: Instant) {
    for window in windows.indices where windows[window].hasQueue {
      for call in windows[window].takeSurplus(now: now) where calls[call.token] === call {
        finish(call.token, .failed(.overloaded))
      }
    }
  }

  func node(ofWindow window: Int) -> NodeID { links[window / 2].node }
}

extension PendingCall {
  /// Nil unless it reads or writes a table for a client.
  fileprivate var table: TableID? {
    if case .write(let write) = call { return write.key.table }
    return sizedAnswer?.table
  }

  /// Nil if the request itself tells how large its work is.
  fileprivate var sizedAnswer: (kind: AnswerSizes.Kind, table: TableID)? {
    switch call {
    case .get(let key, _, _): (.item, key.table)
    case .query(let range), .scan(let range): (.page, range.lower.table)
    case .stream(let read, _): (.streamPage, read.table)
    case .write(let write): if case .update = write.action { (.update, write.key.table) } else { nil }
    case .procedure(let procedure): procedure.load.map { (.transaction, $0.key.table) }
    default: nil
    }
  }

  fileprivate var bytesCarried: Int {
    switch call {
    case .write(let write): write.putBytes
    case .procedure(let procedure): procedure.load?.bytesCarried ?? 0
    case .step(let step): step.request.bytesCarried
    default: 0
    }
  }
}

extension ItemWrite {
  /// Zero unless it is a put.
  var putBytes: Int { if case .put(let item) = action { item.bytes.count } else { 0 } }
}
