internal import FHIRModel
internal import ImageKit
internal import Items
internal import Records

/// The charts that merges have joined. They change in one commit, so a resource is never missing or doubled.
struct ChartFamily {
  /// Items are on their way between charts.
  struct Unsettled: Error, CustomStringConvertible {
    let description = "a merge is unfinished; start a gateway to finish it"
  }

  /// The survivor is the first.
  private var charts: [ChartItems]

  init(of patient: String, in table: RecordTable) async throws {
    var (survivor, members) = (try await Self.read(patient, in: table), [patient])
    while let next = survivor.mergedInto, !members.contains(next) {
      members.append(next)
      survivor = try await Self.read(next, in: table)
    }
    let absorbed = survivor.profile?.absorbed.compactMap(\.patientId) ?? []
    charts = [survivor]
    // Only a read after the survivor's is sure to see the merge's end.
    for member in (absorbed + members).withoutRepeats(by: \.self) where member != survivor.patient {
      let chart = try await Self.read(member, in: table)
      // A new patient may have got the id of a deleted one.
      guard chart.profile == nil || chart.mergedInto != nil || member == patient else { continue }
      if absorbed.contains(member) { charts[0].origins.append(member) }
      charts.append(chart)
    }
  }

  var owners: Set<String> { Set(charts.map(\.owner)) }

  var profiles: [Patient] { charts.compactMap(\.profile) }

  var retired: [ResourceKey] {
    charts.filter { $0.mergedInto != nil }.map { ResourceKey("Patient", ChartItems.id(ofPatient: $0.patient)) }
  }

  var movedIDs: [String] { charts.flatMap(\.movedIDs) }

  /// An item that somebody writes again under its key from before a merge is left out.
  func resources(_ links: ImageLinks) throws -> ChartGroup.Wanted {
    var seen: Set<ResourceKey?> = []
    return try charts.map { chart in
      let resources = ChartResources(chart, imageLinks: links).all.filter { seen.insert(ResourceKey(of: $0)).inserted }
      for resource in resources { try Definitions.r4.validate(resource) }
      return (chart.owner, resources)
    }
  }

  private static func read(_ patient: String, in table: RecordTable) async throws -> ChartItems {
    var chart = try await ChartItems(of: patient, in: table)
    // A merge may pass between two pages.
    if chart.pageCount > 1 {
      let first = exchange(&chart, with: try await ChartItems(of: patient, in: table))
      guard first.sorts == chart.sorts else { throw Unsettled() }
    }
    guard chart.profile?.absorbing.isEmpty != false else { throw Unsettled() }
    return chart
  }
}

extension Array {
  func withoutRepeats<Key: Hashable>(by key: (Element) -> Key) -> [Element] {
    var seen: Set<Key> = []
    return filter { seen.insert(key($0)).inserted }
  }
}
