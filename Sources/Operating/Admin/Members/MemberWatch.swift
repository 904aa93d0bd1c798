internal import Client
internal import OS

/// Reads the members from the leader of the metadata group again and again, and reports their progress.
struct MemberWatch {
  /// Without any progress for so long the command gives up; the cluster goes on.
  private static let standstill = Duration.seconds(600)

  let contact: AdminContact
  let http: HTTPClient
  private let start = ContinuousClock.now
  private var told: (text: String?, at: ContinuousClock.Instant, since: ContinuousClock.Instant) = (nil, .now, .now)

  init(_ contact: AdminContact, _ http: HTTPClient) { (self.contact, self.http) = (contact, http) }

  var durationMs: Int { Int((.now - start) / .milliseconds(1)) }

  /// The view shows every change that was accepted before.
  func read() async throws(CommandError) -> MembersView {
    guard let view = await contact.confirmedMembers(http, within: .milliseconds(MemberChange.askTimeoutMs)) else {
      throw CommandError(
        "no leader of the metadata group answers. A change that has begun goes on once a majority of the nodes runs; "
          + "then run the command again")
    }
    return view
  }

  /// Tells what is new in the view, and lets some time pass.
  mutating func wait(_ view: MembersView) async throws(CommandError) {
    if view.text != told.text {
      told = (view.text, .now, .now)
      if let text = view.text { contact.progress(text) }
    } else if let text = view.text, .now - told.at > AdminContact.reminder {
      told.at = .now
      contact.progress("\(text); a large shard takes time, but check that all nodes run")
    }
    guard .now - told.since < Self.standstill, !Task.isCancelled else {
      throw CommandError("the change has not ended, and the cluster goes on with it: see gantry cluster status")
    }
    try? await TaskTimer.sleep(for: .milliseconds(AdminContact.pollMs))
  }
}
