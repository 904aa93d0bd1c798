internal import FHIRModel
internal import FHIRStore
internal import ImageKit
internal import Items
internal import Records

/// The charts that must change in one commit: a patient's family, and those that still own resources of its items.
///
/// So the resources of an order that has moved to another patient change their owner, and keep their ids.
struct ChartGroup {
  typealias Wanted = [(owner: String, resources: [JSONValue])]

  private var families: [ChartFamily] = []
  /// The present owners of the wanted resources.
  private var holders: [ResourceKey: String] = [:]
  private(set) var wanted: Wanted = []

  init(of patient: String, in table: RecordTable, shownIn view: ResourceView, links: ImageLinks) async throws {
    var next: String? = patient
    while let member = next {
      try add(try await ChartFamily(of: member, in: table))
      wanted = try resources(links)
      for (key, owner) in try await view.owners(of: keys) { holders[key] = owner }
      next = Set(holders.values).subtracting(owners).compactMap(ChartItems.patient(ofOwner:)).min()
    }
  }

  var owners: Set<String> { Set(wanted.map(\.owner)) }
  var keys: [ResourceKey] { wanted.flatMap(\.resources).compactMap(ResourceKey.init(of:)) }
  var profiles: [Patient] { families.flatMap(\.profiles) }
  /// The Patients that were merged into others.
  var retired: [ResourceKey] { families.flatMap(\.retired) }
  /// The resources of visits and orders that came from another person.
  var moved: [ResourceKey] {
    let ids = Set(families.flatMap(\.movedIDs))
    return ids.isEmpty ? [] : keys.filter { ids.contains($0.id) && MovedSources.types.contains($0.type) }
  }

  private mutating func add(_ family: ChartFamily) throws {
    let owners = family.owners
    families.removeAll { $0.owners.isSubset(of: owners) }
    guard families.allSatisfy({ $0.owners.isDisjoint(with: owners) }) else { throw ChartFamily.Unsettled() }
    families.append(family)
  }

  /// A chart may get a new item under the key of one that has moved away. Then the id stays with its present owner.
  private func resources(_ links: ImageLinks) throws -> Wanted {
    let all = try families.map { try $0.resources(links) }
    guard all.count > 1 else { return all[0] }
    let keys = all.map { $0.flatMap(\.resources).compactMap(ResourceKey.init(of:)) }
    var keepers: [ResourceKey: Int] = [:]
    for (place, family) in families.enumerated() {
      let owners = family.owners
      for key in keys[place] where keepers[key] == nil || owners.contains(holders[key] ?? "") { keepers[key] = place }
    }
    return try all.indices.flatMap { place in
      try keys[place].filter { keepers[$0] != place }.reduce(all[place], Self.renaming)
    }
  }

  /// An id is a digest, so each text that has it is a link to the resource or to its files.
  private static func renaming(_ family: Wanted, _ key: ResourceKey) throws -> Wanted {
    let id = ChartItems.id([family[0].owner, key.id])
    return try family.map { owner, resources in
      (owner, try resources.map { try JSONValue(parsing: Array($0.compact.replacing(key.id, with: id).utf8)) })
    }
  }
}
