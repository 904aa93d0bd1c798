package enum HL7Codes {
  /// The coding system in TXA-2 of the forms that Gantry sends. A gateway without a store must not take them for reports.
  package static let ownSystem = "99GANTRY"
}
