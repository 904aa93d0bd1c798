internal import Client
internal import Items

extension RecordTable {
  /// Creates the table as the topology `local` has it, unless there is one.
  package func create() async throws {
    func keys(_ prefix: String) -> String {
      """
      "KeySchema": [{"AttributeName": "\(prefix)PK", "KeyType": "HASH"},
        {"AttributeName": "\(prefix)SK", "KeyType": "RANGE"}]
      """
    }
    let attributes: [String] = ["PK", "SK", "GSI1PK", "GSI1SK", "GSI2PK", "GSI2SK"].map {
      #"{"AttributeName": "\#($0)", "AttributeType": "S"}"#
    }
    let indexes: [String] = ["GSI1-StatusBoard", "GSI2-ModalitySchedule"].map {
      #"{"IndexName": "\#($0)", \#(keys(String($0.prefix(4)))), "Projection": {"ProjectionType": "ALL"}}"#
    }
    var quoted: JSONWriter = JSONWriter()
    quoted.string(name)
    let request: String = """
      {"TableName": \(String(decoding: quoted.bytes, as: UTF8.self)), "BillingMode": "PAY_PER_REQUEST", \(keys("")),
      "AttributeDefinitions": [\(attributes.joined(separator: ","))],
      "GlobalSecondaryIndexes": [\(indexes.joined(separator: ","))],
      "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_AND_OLD_IMAGES"}}
      """
    try await client.createTable(named: name, request: Array(request.utf8))
  }

  /// Makes the `mrn` of each profile that another application wrote lead to that profile.
  ///
  /// - Returns: how many were adopted, and the ids of those whose number already leads to another patient.
  package func adoptPatients(of authority: String) async throws -> (adopted: Int, conflicts: [String]) {
    var (adopted, conflicts): (Int, [String]) = (0, [])
    try await forEach(in: nil) { (profile: RecordItem) in
      guard profile.key.sort == RecordKey.profileSort, profile["recordNumber"] == nil, let mrn: String = profile["mrn"]
      else { return }
      let pointer: RecordItem = try await get(PatientIdentifier(number: mrn, authority: authority).keys[0])
      let claim: RecordItem = try await get(RecordKey(mrn: mrn))
      let owner = try await holder(of: mrn, by: claim) ?? profile
      if !pointer.isBlank || owner.key != profile.key { return conflicts.append(profile.patientID) }
      (pointer["entityType"], pointer["leadsTo"]) = ("IDENTIFIER", profile.patientID)
      (claim["entityType"], claim["leadsTo"]) = ("MRN", profile.patientID)
      (profile["recordNumber"], profile["assigningAuthority"]) = (mrn, authority)
      profile[list: "identifiers"] = [["number": mrn, "authority": authority]]
      try await commit([profile, pointer, claim])
      adopted += 1
    }
    return (adopted, conflicts)
  }
}
