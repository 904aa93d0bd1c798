internal import Digests
internal import HL7
internal import TimeZones

/// The description of one made-up DICOM file.
package struct SyntheticInstance: Sendable {
  package let uid: String
  package let seriesUID: String
  /// Each is `Keyword=value`, or `Sequence[0].Keyword=value`. A later value replaces an earlier one.
  let attributes: [String]
  /// Empty for a report.
  package let pixels: [UInt8]
}

/// What a scanner makes of one visit. Equal studies give equal bytes, so a repeat is harmless.
package struct SyntheticStudy: Sendable {
  private static let imageClasses = ["CT": "2", "MR": "4", "CR": "1", "DX": "1.1", "US": "6.1"]

  /// The UIDs and all chances derive from it.
  package var name: String
  package let recordNumber: String
  package let orderedAccession: String
  let person: SyntheticVisit.Person
  let procedure: SyntheticProcedure
  let timeMs: Int
  /// Of the scanner's clock.
  var zone = TimeZoneRules.utc

  package var uid: String { uid(of: "study") }
  /// False if the accession number was mistyped at the scanner.
  package var matchesOrder: Bool { Self.digest(orderedAccession) % 30 != 0 }
  package var accession: String { matchesOrder ? orderedAccession : "X\(orderedAccession.dropFirst())" }
  package var hasContrast: Bool { procedure.contrast != nil }
  /// `Family^Given`.
  package var patientName: String { person.name }
  package var procedureCode: String { procedure.code }
  package var charge: String { procedure.charge }

  /// With contrast there are two phases, and both name the one injection.
  package var instances: [SyntheticInstance] {
    let phases = hasContrast ? ["early", "late"] : ["plain"]
    let images = phases.enumerated().flatMap { series, phase in
      (0..<(isSliced && !hasContrast ? 3 : 2)).map { image($0, series: series + 1, phase: phase) }
    }
    return images + [doseReport()].compactMap(\.self)
  }

  /// `20260301083000`, on the scanner's clock.
  var stamp: String { HL7Time(ms: timeMs).digits(in: HL7Zone(zone)) }
  private var isSliced: Bool { ["CT", "MR"].contains(procedure.modality) }

  /// A UUID of version 8 as a UID (PS3.5 B.2).
  func uid(of part: String) -> String {
    let (mask, version): (UInt128, UInt128) = (0xF_000C << 60, 0x8_0008 << 60)
    return "2.25.\(Self.digest("\(name)/\(part)") & ~mask | version)"
  }

  func draw(_ purpose: String, below bound: Int) -> Int { Int(Self.digest("\(name)/\(purpose)") % UInt128(bound)) }

  func instance(_ number: Int, series: Int, storageClass: String, _ own: [String], pixels: [UInt8] = [])
    -> SyntheticInstance
  {
    let (instanceUID, seriesUID) = (uid(of: "instance/\(series)/\(number)"), uid(of: "series/\(series)"))
    let times = ["Study", "Series", "Content"].flatMap {
      ["\($0)Date=\(stamp.prefix(8))", "\($0)Time=\(stamp.suffix(6))"]
    }
    let offset = TimeZoneRules.text(ofOffset: zone.offset(at: timeMs / 1_000))
    let common = [
      "SpecificCharacterSet=ISO_IR 192", "SOPClassUID=1.2.840.10008.5.1.4.1.1.\(storageClass)",
      "SOPInstanceUID=\(instanceUID)", "SeriesInstanceUID=\(seriesUID)", "StudyInstanceUID=\(uid)",
      "InstanceNumber=\(number)", "SeriesNumber=\(series)", "StudyID=1", "AccessionNumber=\(accession)",
      "PatientID=\(recordNumber)", "IssuerOfPatientID=SYNTHETIC", "PatientName=\(person.name)",
      "PatientBirthDate=\(person.born)", "PatientSex=\(person.sex)", "ReferringPhysicianName=Example-Heron^^^Dr.",
      "StudyDescription=\(procedure.text) (made up)", "TimezoneOffsetFromUTC=\(offset)", "Manufacturer=Gantry",
      "ManufacturerModelName=Synthetic day", "StationName=SYNTHETIC-\(procedure.modality)",
    ]
    return SyntheticInstance(uid: instanceUID, seriesUID: seriesUID, attributes: common + times + own, pixels: pixels)
  }

  private func image(_ slice: Int, series: Int, phase: String) -> SyntheticInstance {
    let (modality, side, bits) = (procedure.modality, SyntheticPhantom.side, procedure.modality == "US" ? 8 : 16)
    var own = [
      "Modality=\(modality)", "ImageType=DERIVED\\SECONDARY\\OTHER", "ImageComments=Made up. Not for diagnosis.",
      "SeriesDescription=Phantom, \(phase)", "ProtocolName=\(procedure.text)",
      "BodyPartExamined=\(procedure.phantom.part)",
      "Rows=\(side)", "Columns=\(side)", "SamplesPerPixel=1", "PhotometricInterpretation=MONOCHROME2",
      "BitsAllocated=\(bits)", "BitsStored=\(bits)", "HighBit=\(bits - 1)", "PixelRepresentation=0",
    ]
    if modality == "CT" { own += ["RescaleIntercept=-1024", "RescaleSlope=8"] }
    own += modality == "CT" ? ["WindowCenter=0", "WindowWidth=2048"] : ["WindowCenter=128", "WindowWidth=256"]
    if isSliced { own += plane(of: slice) }
    if let (agent, ml) = procedure.contrast { own += ["ContrastBolusAgent=\(agent)", "ContrastBolusVolume=\(ml)"] }
    let greys = procedure.phantom.greys(slice: slice, seed: UInt64(draw("noise/\(series)/\(slice)", below: .max)))
    let pixels = bits == 8 ? greys : greys.map { UInt16($0).littleEndian }.withUnsafeBytes { [UInt8]($0) }
    guard let storageClass = Self.imageClasses[modality] else { fatalError("A made-up modality has no SOP class.") }
    return instance(slice + 1, series: series, storageClass: storageClass, own, pixels: pixels)
  }

  private func plane(of slice: Int) -> [String] {
    [
      "FrameOfReferenceUID=\(uid(of: "frame"))", "ImagePositionPatient=0\\0\\\(5 * slice)", "SliceThickness=5",
      #"ImageOrientationPatient=1\0\0\0\1\0"#, #"PixelSpacing=2\2"#,
    ]
  }

  private static func digest(_ text: String) -> UInt128 {
    SHA256.hash(Array("gantry synthetic day/\(text)".utf8)).prefix(16).reduce(0) { $0 << 8 | UInt128($1) }
  }
}
