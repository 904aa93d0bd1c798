internal import FHIRModel
internal import TimeZones

/// `$everything`: a compartment's owner, its members, and the resources that these refer to.
struct EverythingSearch: Sendable {
  /// The first of these that a type has gives the date of care.
  private static let careDates = [
    "date", "onset-date", "authoredon", "authored", "started", "effective-time", "effective", "created",
  ]
  private static let careSlots = IndexedType.all.compactMap { type in
    careDates.compactMap { type[$0]?.slot }.first { $0.kind == .date }
  }

  private let owner: ResourceKey
  private let links: SearchLinks
  /// On the row of a member's date.
  private var dateTests: [SQL] = []
  /// On the row of `resources`.
  private var filters: [SQL] = []

  init(of owner: ResourceKey, types: [IndexedType]?, links: SearchLinks) throws {
    guard ["Patient", "Encounter"].contains(owner.type) else {
      throw FHIRRefusal.unsupported("Only a Patient and an Encounter have $everything.")
    }
    (self.owner, self.links) = (owner, links)
    if let types { filters.append("type = ANY (\(texts: types.map(\.name)))") }
  }

  mutating func read(_ name: String, _ value: String, in zone: TimeZoneRules) throws {
    guard ["start", "end", "_since"].contains(name) else {
      throw SearchFault.unsupported("is not supported. $everything has start, end, _since, _type and _count.")
    }
    guard let time = FHIRTime(EscapedValue(value).withPluses) else {
      throw SearchFault.expected("a date such as 2026-03-01 or 2026-03-01T08:30:00Z")
    }
    let (start, end) = DateBound.both(of: time, in: zone)
    switch name {
    case "start": dateTests.append(start.test(.high, ">="))
    case "end": dateTests.append(end.test(.key, "<"))
    default:
      filters.append("(SELECT updated_ms * 1000 FROM versions WHERE number = r.number) >= \(Int(start.instant))")
    }
  }

  func run(after: SearchPosition?, limit: Int, on session: SearchSession) throws -> (hits: [SearchHit], total: Int?) {
    let found = try session.probe(serials, limit: .max)
    let ownerFirst = SearchOrder(key: "boolsend(d.serial <> (\(ownSerial)))")
    return (try SerialSet(found.serials).hits(in: [ownerFirst], after: after, limit: limit, on: session), found.count)
  }

  private var ownSerial: SQL { SearchCriterion.ids([owner.id], of: owner.type).serials(of: owner.type) }

  /// A Group refers to other patients, who stay out.
  private var serials: SQL {
    let members = SearchLinks.follow(links.referrers(by: memberSlots), from: ownSerial)
    let step = links.targets(by: IndexedType.all.map(\.allLinks))
    let isWanted: SQL = owner.type == "Patient" ? "(is_member OR type <> 'Patient')" : "TRUE"
    return """
      WITH members AS (\(ownSerial) UNION SELECT serial FROM (\(members)) d WHERE \(isInPeriod))
      SELECT DISTINCT d.serial FROM (
          SELECT serial, TRUE AS is_member FROM members
          UNION SELECT serial, FALSE FROM (\(SearchLinks.follow(step, from: "TABLE members"))) referred) d,
        LATERAL (SELECT * FROM resources WHERE serial = d.serial OFFSET 0) r
      WHERE \(isWanted) AND \(filters.all)
      """
  }

  /// R4's compartments leave out some types that name their owner, such as a patient's Device.
  private var memberSlots: [SearchSlot] {
    let code = owner.type.lowercased()
    return IndexedType.all.flatMap {
      $0.slots(inCompartment: owner.type) + $0.references.filter { $0.code == code }.map(\.slot)
    }
  }

  private var isInPeriod: SQL {
    if dateTests.isEmpty { return "TRUE" }
    let spaces: [SQL] = Self.careSlots.map { "\($0.space)" }
    return """
      (SELECT bool_or(\(dateTests.all)) FROM \(SearchTables.rows()) v
        WHERE high IS NOT NULL AND substr(key, 1, 2) IN (\(spaces.listed()))) IS NOT FALSE
      """
  }
}
