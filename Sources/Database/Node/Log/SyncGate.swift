import Journal
import Raft
import Replicas

/// Holds messages and tickets back until the log records that they depend on are on disk.
///
/// One write is in flight at a time. If the journal has pending records, a message waits for the next write. Otherwise
/// it waits for the write in flight, if there is one.
struct SyncGate {
  struct Held {
    var messages: [ReplicaOutput.Outgoing] = []
    var tickets: [(group: GroupID, ticket: SyncTicket)] = []
    /// Groups whose log was emptied.
    var emptied: [GroupID] = []

    mutating func add(_ messages: [ReplicaOutput.Outgoing], _ tickets: [(group: GroupID, ticket: SyncTicket)]) {
      self.messages += messages
      self.tickets += tickets
    }

    mutating func forget(_ group: GroupID) {
      messages.removeAll { $0.part.group == group }
      tickets.removeAll { $0.group == group }
    }
  }

  private(set) var write: JournalWrite?
  private var inFlight = Held()
  private var next = Held()

  mutating func hold(
    _ messages: [ReplicaOutput.Outgoing], _ tickets: [(group: GroupID, ticket: SyncTicket)], journal: Journal
  ) {
    if write != nil && !journal.hasPending {
      inFlight.add(messages, tickets)
    } else {
      next.add(messages, tickets)
    }
  }

  /// Whether the next write is needed for nothing but this node's own count towards commits.
  var holdsOnlyTickets: Bool { next.messages.isEmpty && next.emptied.isEmpty }

  /// Whether the same is true of the write in flight, and none of its groups could use that count yet.
  func isUnawaited(_ awaitsOwnSync: (GroupID) -> Bool) -> Bool {
    write != nil && holdsOnlyTickets && inFlight.messages.isEmpty && inFlight.emptied.isEmpty
      && !inFlight.tickets.contains { awaitsOwnSync($0.group) }
  }

  /// The group's log was emptied just now: that is durable with the write that is taken next.
  mutating func holdEmptied(_ group: GroupID) { next.emptied.append(group) }

  /// Drops the held messages and tickets of a replica that was lost.
  mutating func forget(_ group: GroupID) {
    inFlight.forget(group)
    next.forget(group)
  }

  /// Takes the journal's next write unless one is in flight.
  mutating func takeWrite(journal: Journal) throws -> JournalWrite? {
    guard write == nil, let taken = try journal.takeWrite() else { return nil }
    write = taken
    inFlight = next
    next = Held()
    return taken
  }

  /// Returns the held messages and tickets if no write is pending or in flight.
  mutating func takeUnheld(journal: Journal) -> Held {
    guard write == nil, !journal.hasPending else { return Held() }
    defer { next = Held() }
    return next
  }

  /// The write in flight is on disk.
  mutating func completed(journal: Journal) throws -> Held {
    guard let write else { fatalError("A write completed that was not taken.") }
    try journal.completed(write)
    self.write = nil
    defer { inFlight = Held() }
    return inFlight
  }
}
