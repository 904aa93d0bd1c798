internal import HL7
internal import Items

extension RecordItem {
  /// Of an order.
  var orderID: String { String(key.sort.dropFirst("ORDER#".count)) }

  /// Puts the order on the worklists by status and by modality.
  func putOnWorklists(at time: HL7Time) {
    // A walk-in has no appointment, but schedules and revenue go by this time.
    if stateBeforeImages == nil {
      self["scheduledDatetime"] = self["scheduledDatetime"] ?? self["startedAt"] ?? self["completedAt"]
    }
    self["GSI1PK"] = "STATUS#\(self["orderStatus"] ?? "")"
    self["GSI1SK"] = "\(self["statusAt"] ?? time.iso)#\(orderID)"
    (self["GSI2PK"], self["GSI2SK"]) = (nil, nil)
    guard let modality: String = self["modality"], let start: String = self["scheduledDatetime"] else { return }
    (self["GSI2PK"], self["GSI2SK"]) = ("MODALITY#\(modality)", "\(start)#\(orderID)")
  }
}

extension WorkingSet {
  /// Lists an order that has begun under its accession number.
  func updateStudy(of order: RecordItem, at time: HL7Time) async throws {
    guard order["startedAt"] ?? order["completedAt"] != nil, let accession: String = order["accessionNumber"] else {
      return
    }
    let study: RecordItem = try await entity("STUDY", accession, of: order.patientID, at: time)
    if let earlier: String = order.stored?["accessionNumber"]?.recordText, earlier != accession, study.stored == nil {
      let renamed: RecordItem = try await item(RecordKey(patient: order.patientID, "STUDY#\(earlier)"))
      if renamed["orderId"] == order["orderId"] {
        study.attributes = renamed.attributes
        renamed.delete()
      }
    }
    for name: String in ["accessionNumber", "orderId", "encounterId", "dicomStudyUid", "modality", "procedureCode"] {
      study[name] = order[name]
    }
    study["studyStatus"] = ["COMPLETED": "AVAILABLE", "CANCELLED": "CANCELLED"][order["orderStatus"]] ?? "ACQUIRING"
  }
}
