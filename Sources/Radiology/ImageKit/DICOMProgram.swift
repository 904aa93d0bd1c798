package import OS
internal import ServiceKit

/// The program that links DCMTK and the codecs.
package enum DICOMProgram {
  package static func path() throws(CommandError) -> String { try RadiologyProgram.path(of: "gantry-dicom") }
}
