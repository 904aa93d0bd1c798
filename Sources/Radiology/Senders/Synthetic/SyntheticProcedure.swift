/// An exam of the synthetic day. The codes are our own.
struct SyntheticProcedure: Sendable {
  static let all = [
    Self(code: "SYN-CT1", text: "Head CT", modality: "CT", charge: "789.00", phantom: .head, dose: (52, 16)),
    Self(
      code: "SYN-CT2", text: "Chest CT", modality: "CT", charge: "924.75", phantom: .chestSlice, dose: (10, 34),
      contrast: ("Iohexol", 80)),
    Self(
      code: "SYN-MR1", text: "Knee MRI", modality: "MR", charge: "1399.99", phantom: .knee, contrast: ("Gadobutrol", 7)),
    Self(code: "SYN-CR1", text: "Chest X-ray", modality: "CR", charge: "145.50", phantom: .chest),
    Self(code: "SYN-US1", text: "Liver ultrasound", modality: "US", charge: "387.25", phantom: .liver),
    Self(code: "SYN-DX1", text: "Wrist X-ray", modality: "DX", charge: "132.25", phantom: .wrist),
  ]

  let code: String
  let text: String
  let modality: String
  let charge: String
  let phantom: SyntheticPhantom
  /// The usual CTDIvol and scan length.
  var dose: (mGy: Int, cm: Int)?
  var contrast: (agent: String, ml: Int)?
}
