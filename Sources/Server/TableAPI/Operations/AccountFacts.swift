package import DataAPI
internal import Items

/// What clients ask that has nothing to do with a table: DescribeLimits, DescribeEndpoints, KMS DescribeKey.
package enum AccountFacts {
  /// DynamoDB's default quotas of an account (*Service, account, and table quotas*, Developer Guide). See
  /// ``TableQuotas``.
  package static func limits(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    try checkIsObject(body)
    exchange.declare(table: nil)
    var writer = JSONWriter(capacity: 192)
    writer.beginObject()
    for (name, units) in [
      ("AccountMaxReadCapacityUnits", 80_000), ("AccountMaxWriteCapacityUnits", 80_000),
      ("TableMaxReadCapacityUnits", ThroughputQuota.unitsMax), ("TableMaxWriteCapacityUnits", ThroughputQuota.unitsMax),
    ] as [(StaticString, Int)] {
      writer.key(name)
      writer.integer(units)
    }
    writer.endObject()
    exchange.succeed(writer.bytes)
  }

  /// The one endpoint there is, by the name that the client called it.
  package static func endpoints(
    _ body: UnsafeBufferPointer<UInt8>, host: String?, _ exchange: Exchange
  ) throws(APIError) {
    try checkIsObject(body)
    exchange.declare(table: nil)
    var writer = JSONWriter(capacity: 128)
    writer.beginObject()
    writer.key("Endpoints")
    writer.beginArray()
    writer.beginObject()
    writer.member("Address", host ?? "localhost")
    writer.key("CachePeriodInMinutes")
    writer.integer(1_440)
    writer.endObject()
    writer.endArray()
    writer.endObject()
    exchange.succeed(writer.bytes)
  }

  private static let keyID = "00000000-0000-4000-8000-000000000000"
  private static let keyAlias = "alias/aws/dynamodb"

  static func keyARN(in region: String) -> String { "arn:aws:kms:\(region):\(Service.account):key/\(keyID)" }

  /// - Parameter key: an ARN, an id, or an alias.
  static func keyARN(of key: String, in region: String) -> String {
    if key.hasPrefix("arn:") { return key }
    if key == keyAlias { return keyARN(in: region) }
    let place = "arn:aws:kms:\(region):\(Service.account)"
    return key.hasPrefix("alias/") ? "\(place):\(key)" : "\(place):key/\(key)"
  }

  /// The key that AWS manages for DynamoDB: clients look it up for tables that name no key of their own.
  package static func key(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let asked = try text("KeyId", in: body) ?? ""
    let arn = "arn:aws:kms:\(exchange.service.region):\(Service.account)"
    guard [keyAlias, "\(arn):\(keyAlias)", keyID, "\(arn):key/\(keyID)"].contains(asked) else {
      let isAlias = asked.contains("alias/")
      throw APIError(
        .keyNotFound, isAlias ? "Alias \(arn):\(asked) is not found." : "Key '\(arn):key/\(asked)' does not exist")
    }
    // The answer is the same in every cluster, so it needs no permission.
    exchange.declare([])
    var writer = JSONWriter(capacity: 512)
    writer.beginObject()
    writer.key("KeyMetadata")
    writer.beginObject()
    for (name, value) in [
      ("AWSAccountId", Service.account), ("KeyId", keyID), ("Arn", "\(arn):key/\(keyID)"),
      ("Description", "Default key that protects my DynamoDB data when no other key is defined"),
      ("KeyUsage", "ENCRYPT_DECRYPT"), ("KeyState", "Enabled"), ("Origin", "AWS_KMS"), ("KeyManager", "AWS"),
      ("CustomerMasterKeySpec", "SYMMETRIC_DEFAULT"), ("KeySpec", "SYMMETRIC_DEFAULT"),
      ("CurrentKeyMaterialId", String(repeating: "f", count: 64)),
    ] as [(StaticString, String)] { writer.member(name, value) }
    writer.key("EncryptionAlgorithms")
    writer.beginArray()
    writer.string("SYMMETRIC_DEFAULT")
    writer.endArray()
    writer.key("CreationDate")
    writer.seconds(milliseconds: 0)
    writer.key("Enabled")
    writer.bool(true)
    writer.key("MultiRegion")
    writer.bool(false)
    writer.endObject()
    writer.endObject()
    exchange.succeed(writer.bytes)
  }

  private static func checkIsObject(_ body: UnsafeBufferPointer<UInt8>) throws(APIError) {
    _ = try text("", in: body)
  }

  private static func text(_ name: StaticString, in body: UnsafeBufferPointer<UInt8>) throws(APIError) -> String? {
    var value: String?
    do throws(ItemError) {
      var reader = JSONReader(request: body)
      try reader.eachMember { (member, reader) throws(ItemError) in
        if member == name { value = try reader.readText() } else { try reader.skipValue() }
      }
      try reader.finish()
    } catch {
      throw APIError(error)
    }
    return value
  }
}
