internal import Client
internal import FHIRKit
internal import Items

/// FHIR transactions. Each is sent once, and is searched for at once and at the end.
actor BundleTraffic: SideTraffic {
  static let name = "bundles"
  static let expectations = [Expectation.Kind.bundlesAtomic]
  static let roles = [FHIRService.role, "documents"]
  static let indirectRoles = ["postgres"]

  private let store: DrillDatastore
  /// For the self-test: the first is sent twice, which doubles its resources.
  private let repeatsFirst: Bool
  private var tally = BundleTally()
  private var (isDraining, isSending) = (false, false)

  init(_ site: TrafficSite) throws {
    (store, repeatsFirst) = (try DrillDatastore(site), site.drill.load.renumbersRepeats)
  }

  func run() async {
    await TrafficSite.repeating(every: .milliseconds(500)) { await self.send(DrillBundle(number: $0)) }
  }

  /// A cancelled request must not count as one that a fault has interrupted.
  func drain() async {
    isDraining = true
    try? await TrafficSite.retrying { if await isSending { throw DrillError("a transaction goes on") } }
  }

  func look() async -> TrafficFinding {
    for number in tally.acknowledged.union(tally.unknown).sorted() {
      do { try await check(DrillBundle(number: number)) } catch {
        tally.flaws[number] = "cannot be read: \(error)"
        break
      }
    }
    return tally.finding
  }

  private func send(_ bundle: DrillBundle) async {
    guard !isDraining else { return }
    isSending = true
    defer { isSending = false }
    do {
      if repeatsFirst, bundle.number == 1 { _ = try await store.post(bundle.transaction) }
      switch try await store.post(bundle.transaction) {
      case 200: tally.acknowledged.insert(bundle.number)
      case 500...: tally.unknown.insert(bundle.number)
      case let status: tally.flaws[bundle.number] = "was refused with \(status)"
      }
    } catch {
      if (error as? TransportFailure)?.code == .connect { return }
      tally.unknown.insert(bundle.number)
    }
    if tally.flaws[bundle.number] == nil { try? await check(bundle) }
  }

  private func check(_ bundle: DrillBundle) async throws {
    let found = try await TrafficSite.retrying { try await store.search(bundle.query) }
    tally.note(found, of: bundle)
  }
}
