internal import FHIRKit
internal import FHIRModel
internal import FHIRStore

/// Finds the charts whose resources another server has written.
///
/// A slow server may commit a change that was undone before any other saw it, and then die. No stream record follows that.
struct ChartWatch {
  private static let pause = Duration.seconds(2)
  /// For an unchanged chart in one period. Servers of two releases may disagree, and must not take turns without end.
  private static let checksMax = 5
  private static let period = Duration.seconds(3_600)

  private let store: ResourceStore
  /// As of the last look.
  private(set) var view: ResourceView
  private var own: Set<Int> = []
  private var due = ContinuousClock.now
  private var checks: [String: Int] = [:]
  private var periodEnd = ContinuousClock.now

  init(_ store: ResourceStore) async throws {
    self.store = store
    view = try await store.view()
  }

  private var seen: Int { view.count }

  mutating func skip(_ numbers: [Int]) { own.formUnion(numbers) }

  mutating func note(changed patients: Set<String>) { for patient in patients { checks[patient] = nil } }

  /// Nil if the datastore has lost versions, as after a restore.
  mutating func patients() async throws -> Set<String>? {
    guard .now >= due else { return [] }
    let view = try await store.view()
    guard view.count >= own.max() ?? seen else { return nil }
    var patients: Set<String> = []
    for type in ChartResources.types where view.count > seen + own.count {
      patients.formUnion(try await changed(type, in: view))
    }
    (self.view, own, due) = (view, [], .now + Self.pause)
    if .now >= periodEnd { (checks, periodEnd) = ([:], .now + Self.period) }
    for patient in patients { checks[patient, default: 0] += 1 }
    return patients.filter { checks[$0, default: 0] <= Self.checksMax }
  }

  private func changed(_ type: String, in view: ResourceView) async throws -> [String] {
    var (patients, last) = ([String](), seen)
    while last < view.count {
      let changes = try await view.changes(ofType: type, after: last, limit: ChartLimits.commitChartsMax)
      let foreign = changes.filter { $0.key.id.hasPrefix(FHIRSettings.derivedPrefix) && !own.contains($0.number) }
      last = changes.last?.number ?? view.count
      if foreign.isEmpty { continue }
      patients += try await view.versions(foreign.map(\.number)).compactMap { ChartItems.patient(ofOwner: $0.owner) }
    }
    return patients
  }
}
