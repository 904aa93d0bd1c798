internal import FHIRKit
internal import FHIRModel
internal import Items

/// A batch or a transaction.
final class BundleCall {
  private let call: FHIRCall
  private let entries: [JSONValue]
  private let type: String
  private var results: [FHIRResult] = []
  private var answerBytes = 0

  init(_ bundle: JSONValue, in call: FHIRCall) throws {
    (self.call, entries, type) = (call, bundle["entry"]?.elements ?? [], bundle["type"]?.text ?? "")
    guard bundle["resourceType"]?.text == "Bundle", ["batch", "transaction"].contains(type) else {
      throw FHIRRefusal.invalid(
        "The base takes a Bundle of the type batch or transaction. Post other resources to their type.")
    }
    guard entries.count <= FHIRLimits.bundleEntriesMax else {
      throw FHIRRefusal(413, "too-long", "A bundle takes at most \(FHIRLimits.bundleEntriesMax) entries. Split it.")
    }
    try Definitions.r4.validateEnvelope(bundle)
  }

  func result() async throws -> FHIRResult {
    try await type == "batch" ? runBatch() : runTransaction()
    return FHIRResult(body: JSONValue.bundle("\(type)-response", entries: results.map(\.entry)).serialized)
  }

  private func runTransaction() async throws {
    var requests: [FHIRRequest] = []
    for position in entries.indices { requests.append(try await request(at: position)) }
    var written = try await WriteCall.results(
      of: requests.filter(\.interaction.writes), transaction: requests, in: call)[
        ...]
    for request in requests {
      if request.interaction.writes { add(written.removeFirst()) } else { try await runAlone(request) }
    }
  }

  private func runBatch() async throws {
    var plainWrites: [FHIRRequest] = []
    for position in entries.indices {
      do {
        let request = try await request(at: position)
        if request.interaction.writes, !request.hasCondition {
          plainWrites.append(request)
          continue
        }
        try await runTogether(exchange(&plainWrites, with: [])[...])
        try await runAlone(request)
      } catch let refusal as FHIRRefusal {
        try await runTogether(exchange(&plainWrites, with: [])[...])
        add(refusal)
      }
    }
    try await runTogether(plainWrites[...])
  }

  /// One commit is far cheaper than many. Halving finds the writes that are refused.
  private func runTogether(_ writes: ArraySlice<FHIRRequest>) async throws {
    if writes.isEmpty { return }
    do { try await WriteCall.results(of: Array(writes), in: call).forEach(add) } catch let refusal as FHIRRefusal {
      guard writes.count > 1, refusal.issues.first?.path != nil else {
        for _ in writes { add(refusal) }
        return
      }
      try await runTogether(writes.prefix(writes.count / 2))
      try await runTogether(writes.dropFirst(writes.count / 2))
    }
  }

  private func runAlone(_ request: FHIRRequest) async throws {
    if request.interaction.writes { return try await runTogether([request]) }
    guard answerBytes < FHIRLimits.answerBytesMax else {
      return add(FHIRRefusal(413, "too-costly", "The answer is full. Send this read again.", at: request.place))
    }
    do {
      results.append(
        try await FHIRRefusal.placing(at: request.place) { try await ReadCall(request, in: call).result() })
      answerBytes += results.last?.body.count ?? 0
    } catch let refusal as FHIRRefusal { add(refusal) }
  }

  private func request(at position: Int) async throws -> FHIRRequest {
    let place = "Bundle.entry[\(position)]"
    // Other requests go on while a large bundle is checked.
    if position % 64 == 63 { await Task.yield() }
    return try await FHIRRefusal.placing(at: place) {
      let request = try FHIRRequest(entry: entries[position], at: place, base: call.base)
      try await call.admit(request)
      if request.interaction.writes { try request.validateWrite() } else { _ = try ReadCall(request, in: call) }
      return request
    }
  }

  private func add(_ refusal: FHIRRefusal) {
    results.append(FHIRResult(status: refusal.status, outcome: refusal.issues.outcome()))
  }

  /// A full answer shows only the location of a written resource.
  private func add(_ written: FHIRResult) {
    answerBytes += written.body.count
    results.append(
      answerBytes < FHIRLimits.answerBytesMax ? written : FHIRResult(status: written.status, version: written.version))
  }
}
