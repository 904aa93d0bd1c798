internal import Admin
internal import Client
internal import ImageKit
internal import Items
internal import OS
internal import ObjectStores
internal import PostgreSQL
internal import Senders

/// A store that takes small numbered writes. Those that it still has after a restore tell where its backup ends.
protocol MarkedStore: Sendable {
  var name: String { get }
  func write(_ number: Int) async throws
  func has(_ number: Int) async throws -> Bool
}

struct MarkedTable: MarkedStore {
  let name = "tables"
  let client: DynamoClient
  let table: String

  func write(_ number: Int) async throws {
    let request = JSONValue(fields: ["TableName": .text(table), "Item": key(number)])
    _ = try await client.call("PutItem", body: request.serialized)
  }

  func has(_ number: Int) async throws -> Bool {
    let request = JSONValue(fields: ["TableName": .text(table), "Key": key(number), "ConsistentRead": .bool(true)])
    return try await JSONValue(parsing: client.call("GetItem", body: request.serialized))["Item"] != nil
  }

  private func key(_ number: Int) -> JSONValue {
    JSONValue(fields: [
      "PK": JSONValue(fields: ["S": .text("DRILL#\(number)")]), "SK": JSONValue(fields: ["S": .text("MARK")]),
    ])
  }
}

struct MarkedDocuments: MarkedStore {
  let name = "documents"
  let bucket: DrillBucket

  func write(_ number: Int) async throws { try await bucket.call("PUT", "/mark-\(number)", Array("\(number)".utf8)) }

  func has(_ number: Int) async throws -> Bool {
    let answer = try await bucket.send("GET", "/mark-\(number)")
    guard answer.status < 500 else { throw DrillError("a document got \(answer.refusal)") }
    return answer.body.elementsEqual("\(number)".utf8)
  }
}

struct MarkedImages: MarkedStore {
  let name = "images"
  private let scanner: SyntheticScanner
  private let model: SyntheticStudy

  init(_ site: TrafficSite) throws {
    scanner = try site.scanner()
    let studies = (1...100).lazy.flatMap { SyntheticDay.visit($0, seed: 3).compactMap(\.study) }
    guard let first = studies.first else { fatalError("A hundred synthetic visits have no exam.") }
    model = first
  }

  func write(_ number: Int) async throws { try await scanner.send(study(number).instances[0]) }

  func has(_ number: Int) async throws -> Bool {
    let study = study(number)
    return try await RetrievedStudy.isIntact(study.instances[0], of: study, at: scanner.client)
  }

  private func study(_ number: Int) -> SyntheticStudy {
    var study = model
    study.name += "-mark-\(number)"
    return study
  }
}

struct MarkedResources: MarkedStore {
  let name = "fhir"
  let store: DrillDatastore

  func write(_ number: Int) async throws {
    let entry = JSONValue(fields: [
      "resource": JSONValue(fields: ["resourceType": .text("Patient"), "id": .text("mark-\(number)")]),
      "request": JSONValue(fields: ["method": .text("PUT"), "url": .text("Patient/mark-\(number)")]),
    ])
    let status = try await store.post(
      JSONValue(fields: ["resourceType": .text("Bundle"), "type": .text("transaction"), "entry": .array([entry])]))
    guard status == 200 else { throw DrillError("a FHIR transaction got \(status)") }
  }

  func has(_ number: Int) async throws -> Bool { try await store.count("Patient?_id=mark-\(number)") == 1 }
}

/// The rows are written by SQL, so the sink cannot bring them back.
struct MarkedRows: MarkedStore {
  let name = "postgres"
  private let target: PostgresTarget

  init(_ site: TrafficSite) async throws {
    target = try PostgresTarget(site.mirror().postgres)
    _ = try await count("CREATE TABLE gantry_drill_marks (number bigint)")
  }

  func write(_ number: Int) async throws { _ = try await count("INSERT INTO gantry_drill_marks VALUES (\(number))") }

  func has(_ number: Int) async throws -> Bool {
    try await count("SELECT 1 FROM gantry_drill_marks WHERE number = \(number)") > 0
  }

  private func count(_ sql: String) async throws -> Int {
    let session = Session(target)
    defer { session.end() }
    return try await session.run { connection in try connection.transaction { try connection.query(sql) }.count }
  }
}
