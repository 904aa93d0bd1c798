internal import Dates
internal import FHIRModel
internal import FHIRSearch
internal import FHIRStore
internal import Items
internal import TimeZones

/// An interaction that changes nothing.
struct ReadCall {
  static let missing = FHIRRefusal(404, "not-found", "There is no such resource or version.")
  private static let historyCount = 100
  private static let historyCountMax = 1_000
  private static let documentsOfFileMax = 100
  private static let shapingNames = ["_summary", "_elements"]

  private let call: FHIRCall
  private let request: FHIRRequest
  private let subset: ResourceSubset
  private var search: SearchQuery?
  /// The parameters of ``subset``.
  private let shaping: SearchQuery.Parameters

  /// Refuses a wrong request. A transaction does this before it writes.
  init(_ request: FHIRRequest, in call: FHIRCall) throws {
    let onlyCounts = request.kind != .read && request.value("_summary") == "count"
    let names = onlyCounts ? ["_elements"] : Self.shapingNames
    let (rest, isLenient) = (request.query.filter { !names.contains($0.name) }, call.prefers("handling=lenient"))
    let type = request.kind == .everything || request.member == "*" ? nil : request.member ?? request.type
    (self.call, self.request, shaping) = (call, request, request.query.filter { names.contains($0.name) })
    subset = try ResourceSubset(
      summary: onlyCounts ? nil : request.value("_summary"), elements: request.value("_elements"), type: type)
    switch (request.kind, request.key) {
    case (.everything, let key?):
      search = try SearchQuery(
        everythingOf: key, parameters: rest, base: call.base, zone: call.zone, isLenient: isLenient)
    case (.search, let key):
      search = try SearchQuery(
        type: type, compartment: key, parameters: rest, base: call.base, zone: call.zone, isLenient: isLenient)
    case (.history, _): try request.refuseParameters(but: names + ["_count", "_since", "_before"])
    case (.validate, _): try request.refuseParameters()
    default: try request.refuseParameters(but: names)
    }
  }

  func result() async throws -> FHIRResult {
    if request.kind == .validate { return try validation() }
    if request.kind == .capabilities {
      _ = try await call.store.view()
      return FHIRResult(body: subset.apply(to: Capabilities.statement(base: call.base)).serialized)
    }
    let view = try await call.store.uncheckedView()
    if request.kind == .history { return try await history(in: view) }
    if request.kind == .everything { _ = try await named(in: view) }
    if let search { return try await page(of: search, in: view) }
    if let file = try await call.departmentFile(for: request) {
      return FHIRResult(body: subset.apply(to: file).serialized)
    }
    let found = try await named(in: view)
    let isKnown = request.ifNoneMatch.map(found.matches) == true
    return FHIRResult(status: isKnown ? 304 : 200, version: found, body: isKnown ? [] : try shown(found))
  }

  private func named(in view: ResourceView) async throws -> ResourceVersion {
    guard let key = request.key else { fatalError("A read has no id.") }
    guard let found = try await view.version(request.version.map { Int($0) ?? 0 }, of: key) else { throw Self.missing }
    try await call.require(request.interaction.action, patients: patients(of: found, in: view))
    if found.isDeletion { throw FHIRRefusal(410, "deleted", "The resource was deleted. Its history remains.") }
    return found
  }

  /// A file is about the patients of the documents that have it.
  private func patients(of found: ResourceVersion, in view: ResourceView) async throws -> [String] {
    guard found.key.type == "Binary" else { return found.patients }
    let urls = "\(found.key),\(call.base)/\(found.key)"
    let query = try SearchQuery(type: "DocumentReference", parameters: [("location", urls)], base: call.base)
    return try await found.patients + view.matches(query, limit: Self.documentsOfFileMax).flatMap(\.patients)
  }

  private func shown(_ version: ResourceVersion) throws -> [UInt8] {
    subset.isWhole || version.isDeletion ? version.body : try subset.apply(to: version.resource()).serialized
  }

  /// The operation succeeds also for an invalid resource.
  private func validation() throws -> FHIRResult {
    var resource = request.resource
    if request.type != "Parameters", let arguments = resource?["parameter"]?.elements,
      resource?["resourceType"]?.text == "Parameters"
    {
      resource = arguments.count == 1 ? arguments[0]["resource"] : nil
    }
    guard let resource, resource["resourceType"]?.text == request.type else {
      throw FHIRRefusal.invalid("Send one \(request.type ?? ""), without a profile or a mode.")
    }
    do { try Definitions.r4.validate(resource) } catch let refusal as FHIRRefusal {
      return FHIRResult(body: refusal.issues.outcome().serialized)
    }
    let issue = FHIRIssue("informational", "The resource fits FHIR R4. Profiles were not checked.")
    return FHIRResult(body: [issue].outcome(severity: "information").serialized)
  }

  private func page(of search: SearchQuery, in view: ResourceView) async throws -> FHIRResult {
    func entry(_ mode: String, _ resource: JSONValue, key: ResourceKey?) -> JSONValue {
      JSONValue(fields: [
        "fullUrl": key.map { .text("\(call.base)/\($0)") }, "resource": resource,
        "search": .members(["mode": .text(mode)]),
      ])
    }
    let (page, versions) = try await view.search(search)
    call.note(shown: versions)
    var entries = try versions.prefix(page.matches.count).map { entry("match", .verbatim(try shown($0)), key: $0.key) }
    entries += versions.dropFirst(page.matches.count).map { entry("include", .verbatim($0.body), key: $0.key) }
    if !page.warnings.isEmpty { entries.append(entry("outcome", page.warnings.outcome(severity: "warning"), key: nil)) }
    let path = request.path + (request.kind == .everything ? "/$everything" : "")
    let links = call.links(to: path, own: page.used + shaping, next: page.next.map { $0 + shaping })
    return FHIRResult(body: JSONValue.bundle("searchset", total: page.total, links: links, entries: entries).serialized)
  }

  private func history(in view: ResourceView) async throws -> FHIRResult {
    // An unescaped plus sign of a zone arrives as a space.
    let text = (request.value("_since") ?? "1970-01-01").replacing(" ", with: "+")
    guard var since = Timestamp(text),
      let asked = Int(request.value("_count") ?? "\(Self.historyCount)"), asked > 0,
      let before = Int(request.value("_before") ?? "\(Int.max)")
    else { throw FHIRRefusal.invalid("_since takes an instant. _count and _before take a positive number.") }
    if FHIRTime(Array(text.utf8))?.hasZone == false {
      since.microseconds -= Int64(call.zone.offset(atLocal: Int(since.microseconds / 1_000_000))) * 1_000_000
    }
    let count = min(asked, Self.historyCountMax)
    let numbers = try await view.history(
      type: request.type, id: request.id, sinceMs: (Int(since.microseconds) + 999) / 1_000, before: before,
      limit: count + 1)
    if numbers.isEmpty, let key = request.key, try await view.latest([key]).isEmpty { throw Self.missing }
    let versions = try await view.versions(Array(numbers.prefix(count)))
    call.note(shown: versions)
    let next: SearchQuery.Parameters? =
      numbers.count > count
      ? request.query.filter { $0.name != "_before" } + [("_before", "\(numbers[count - 1])")] : nil
    let links = call.links(
      to: request.type == nil ? "_history" : "\(request.path)/_history", own: request.query, next: next)
    let total = next == nil && before == .max ? numbers.count : nil
    return FHIRResult(
      body: try JSONValue.bundle("history", total: total, links: links, entries: versions.map(historyEntry)).serialized)
  }

  private func historyEntry(of version: ResourceVersion) throws -> JSONValue {
    let status = version.isDeletion ? 204 : version.version == 1 ? 201 : 200
    let url = version.method == .post ? version.key.type : "\(version.key)"
    return FHIRResult(status: status, version: version, body: try shown(version)).entry.setting([
      "fullUrl": .text("\(call.base)/\(version.key)"),
      "request": .members(["method": .text(version.method.rawValue), "url": .text(url)]),
    ])
  }
}
