internal import Bytes
package import Client
package import Items

/// The public API of an endpoint, its requests signed where there are credentials.
package struct HTTPStreams: StreamsAPI {
  let client: DynamoClient

  package init(client: DynamoClient) { self.client = client }

  package func describe(table: String) async throws(StreamsFailure) -> TableFacts {
    let answer = try await call("DescribeTable", .tables) { $0.member("TableName", table) }
    guard let description = answer["Table"], let shape = Self.shape(table, description) else {
      throw .refused("\(client.endpoint): the answer to DescribeTable has no key schema")
    }
    let stream = try await latestStream(table, description)
    // Replicas of one table in two regions share the id, and two clusters of one's own the ARN.
    let names = [description["TableArn"]?.text, description["TableId"]?.text].compactMap { $0 }
    return TableFacts(
      shape: shape, identity: names.isEmpty ? nil : names.joined(separator: " "), stream: stream,
      viewType: description["StreamSpecification"]?["StreamViewType"]?.text, keyTypes: Self.keyTypes(description))
  }

  private static func keyTypes(_ description: JSONValue) -> [String: String] {
    let attributes = description["AttributeDefinitions"]?.elements ?? []
    return Dictionary(
      attributes.compactMap { attribute in
        attribute["AttributeName"]?.text.flatMap { name in attribute["AttributeType"]?.text.map { (name, $0) } }
      }, uniquingKeysWith: { first, _ in first })
  }

  private static func shape(_ table: String, _ description: JSONValue) -> TableShape? {
    let schema = description["KeySchema"]?.elements ?? []
    func name(_ type: String) -> String? {
      schema.first { $0["KeyType"]?.text == type }?["AttributeName"]?.text
    }
    return name("HASH").map { TableShape(name: table, partitionKey: $0, sortKey: name("RANGE")) }
  }

  private func latestStream(_ table: String, _ description: JSONValue) async throws(StreamsFailure) -> String? {
    if let stream = description["LatestStreamArn"]?.text { return stream }
    guard description["StreamSpecification"]?["StreamEnabled"]?.bool == true else { return nil }
    let listed = try await call("ListStreams", .streams) { $0.member("TableName", table) }
    // A label is the time at which its stream began. Services list streams in different orders.
    let streams = listed["Streams"]?.elements ?? []
    return streams.max { $0["StreamLabel"]?.text ?? "" < $1["StreamLabel"]?.text ?? "" }?["StreamArn"]?.text
  }

  package func shards(of stream: String) async throws(StreamsFailure) -> [StreamShard] {
    var shards: [StreamShard] = []
    var last: String?
    repeat {
      let start = last
      let answer = try await call("DescribeStream", .streams) {
        $0.member("StreamArn", stream)
        if let start { $0.member("ExclusiveStartShardId", start) }
      }
      guard let description = answer["StreamDescription"] else {
        throw .refused("\(client.endpoint(of: .streams)): the answer to DescribeStream has no description")
      }
      for shard in description["Shards"]?.elements ?? [] {
        guard let id = shard["ShardId"]?.text else { continue }
        let first: String? = shard["SequenceNumberRange"]?["StartingSequenceNumber"]?.text
        let isClosed = shard["SequenceNumberRange"]?["EndingSequenceNumber"] != nil
        shards.append(StreamShard(id: id, parent: shard["ParentShardId"]?.text, start: first, isClosed: isClosed))
      }
      last = description["LastEvaluatedShardId"]?.text
    } while last != nil
    return shards
  }

  package func iterator(
    _ stream: String, _ shard: String, _ position: IteratorPosition
  ) async throws(StreamsFailure) -> String {
    let answer = try await call("GetShardIterator", .streams) {
      $0.member("StreamArn", stream)
      $0.member("ShardId", shard)
      switch position {
      case .oldest: $0.member("ShardIteratorType", "TRIM_HORIZON")
      case .latest: $0.member("ShardIteratorType", "LATEST")
      case .after(let sequence):
        $0.member("ShardIteratorType", "AFTER_SEQUENCE_NUMBER")
        $0.member("SequenceNumber", sequence.description)
      }
    }
    guard let iterator = answer["ShardIterator"]?.text else {
      throw .refused("\(client.endpoint(of: .streams)): the answer to GetShardIterator has no iterator")
    }
    return iterator
  }

  package func origin(of shard: String, in stream: String) async throws(StreamsFailure) -> String? {
    guard !AmazonHost.isAmazon(client.endpoint(of: .streams).host) else { return nil }
    let listed: [StreamShard] = try await shards(of: stream)
    guard let origin = listed.first(where: { $0.id == shard })?.origin.flatMap(SequenceNumber.init) else { return nil }
    do throws(StreamsFailure) {
      _ = try await iterator(stream, shard, .after(origin))
      return origin.description
    } catch {
      if error.isTransient { throw error }
      return nil
    }
  }

  package func records(_ iterator: String, limit: Int) async throws(StreamsFailure) -> RecordsPage {
    let body = try await answer("GetRecords", .streams) {
      $0.member("ShardIterator", iterator)
      $0.member("Limit", limit)
    }
    do throws(ItemError) {
      var page: RecordsPage = try RecordsPage(parsing: body)
      page.bytes = body.count
      return page
    } catch {
      throw .transient("\(client.endpoint(of: .streams)): the answer to GetRecords cannot be read")
    }
  }

  package func scan(
    _ table: String, segment: Int, of segments: Int, after key: [UInt8]?, limit: Int
  ) async throws(StreamsFailure) -> ScanPage {
    let body = try await answer("Scan", .tables) {
      $0.member("TableName", table)
      $0.member("Segment", segment)
      $0.member("TotalSegments", segments)
      $0.member("Limit", limit)
      $0.member("ConsistentRead", true)
      if let key {
        $0.key("ExclusiveStartKey")
        $0.rawValue(key)
      }
    }
    do throws(ItemError) {
      return try ScanPage(parsing: body)
    } catch {
      throw .transient("\(client.endpoint): the answer to Scan cannot be read")
    }
  }

  // MARK: Calls

  package func call(
    _ operation: String, _ family: APIFamily, _ members: (inout JSONWriter) -> Void
  ) async throws(StreamsFailure) -> JSONValue {
    let body = try await answer(operation, family, members)
    do throws(ItemError) {
      return try JSONValue(parsing: body)
    } catch {
      throw .transient("\(client.endpoint(of: family)): the answer to \(operation) is not JSON")
    }
  }

  private func answer(
    _ operation: String, _ family: APIFamily, _ members: (inout JSONWriter) -> Void
  ) async throws(StreamsFailure) -> [UInt8] {
    var writer = JSONWriter()
    writer.beginObject()
    members(&writer)
    writer.endObject()
    do throws(CallError) {
      return try await client.call(operation, of: family, body: writer.bytes)
    } catch {
      throw Self.failure(error, operation)
    }
  }

  private static func failure(_ error: CallError, _ operation: String) -> StreamsFailure {
    switch error.code {
    case "TrimmedDataAccessException": return .trimmed
    case "ExpiredIteratorException": return .expiredIterator
    case "LimitExceededException", "RequestLimitExceeded", "ThrottlingException":
      return .throttled("\(operation): \(error)")
    default: break
    }
    if case .service(let failure) = error, !failure.isTransient {
      return .refused("\(operation): \(error)", code: failure.code)
    }
    return .transient("\(operation): \(error)")
  }
}
