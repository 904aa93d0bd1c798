internal import Client
internal import Items

extension RecordTable {
  /// Creates the table as the topology `local` has it, unless there is one.
  package func create(progress: (String) -> Void = { _ in }) async throws {
    guard let client else { return }
    func keySchema(_ names: (partition: String, sort: String)) -> String {
      """
      "KeySchema": [{"AttributeName": "\(names.partition)", "KeyType": "HASH"},
        {"AttributeName": "\(names.sort)", "KeyType": "RANGE"}]
      """
    }
    let keys = [RecordKey.names, OrderIndex.byStatus.keys, OrderIndex.byModality.keys]
    let attributes = keys.flatMap { [$0.partition, $0.sort] }.map {
      #"{"AttributeName": "\#($0)", "AttributeType": "S"}"#
    }
    let indexes = [OrderIndex.byStatus, .byModality].map { index in
      #"{"IndexName": "\#(index.name)", \#(keySchema(index.keys)), "Projection": {"ProjectionType": "ALL"}}"#
    }
    var quoted: JSONWriter = JSONWriter()
    quoted.string(name)
    let request: String = """
      {"TableName": \(String(decoding: quoted.bytes, as: UTF8.self)), "BillingMode": "PAY_PER_REQUEST",
      \(keySchema(RecordKey.names)),
      "AttributeDefinitions": [\(attributes.joined(separator: ","))],
      "GlobalSecondaryIndexes": [\(indexes.joined(separator: ","))],
      "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_AND_OLD_IMAGES"}}
      """
    try await client.createTable(named: name, request: Array(request.utf8), progress: progress)
  }

  /// Makes the `mrn` of each profile that another application wrote lead to that profile.
  ///
  /// - Returns: how many were adopted, and the ids of those whose number already leads to another patient.
  package func adoptPatients(of authority: String) async throws -> (adopted: Int, conflicts: [String]) {
    var adopted = 0
    var conflicts: [String] = []
    try await forEach(in: nil) { item in
      let profile = Patient(item)
      guard item.key.patient != nil, item.key.sort == RecordKey.profileSort, profile.recordNumber == nil,
        let mrn = profile.mrn
      else { return }
      let identifier = PatientIdentifier(number: mrn, authority: authority)
      let pointer = PatientPointer(try await get(identifier.keys[0]))
      let claim = PatientPointer(try await get(RecordKey(mrn: mrn)))
      let owner = try await holder(of: mrn, by: claim) ?? profile
      if !pointer.isBlank || owner.key != profile.key { return conflicts.append(profile.patientID) }
      pointer.leadIdentifier(to: profile)
      claim.reserveMRN(for: profile)
      profile.recordNumber = mrn
      profile.assigningAuthority = authority
      profile.identifiers = [identifier.entry]
      try await commit([profile.item, pointer.item, claim.item])
      adopted += 1
    }
    return (adopted, conflicts)
  }
}
