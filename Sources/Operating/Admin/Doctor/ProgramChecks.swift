internal import OS
internal import ServiceKit
internal import Supervisor
internal import Topology

/// Runs the other programs that a topology may need. Some clusters need none of them, so a fault is a warning.
enum ProgramChecks {
  /// `gantry-dicom` ends with this status if it gets no arguments.
  private static let dicomUsageStatus: Int32 = 64

  static func postgres(in folder: String) -> Doctor.Finding {
    finding("PostgreSQL") { "in \(try PostgresTrial.run(in: folder)), for a mirror; a trial server answered" }
  }

  /// Only for what is installed.
  static func others() -> [Doctor.Finding] {
    var findings: [Doctor.Finding] = []
    if (try? RadiologyProgram.path()) != nil { findings += [textReaders(), richText(), radiology()] }
    if ["patroni", "etcd"].allSatisfy(Program.canRun) { findings.append(failover()) }
    if (try? PostgresPrograms.find()) != nil { findings.append(postgresBackup()) }
    return findings
  }

  private static func postgresBackup() -> Doctor.Finding {
    finding("pgBackRest", advice: "; a cluster with 'backup: true' and its own PostgreSQL needs it") {
      let release = try PgBackRestRelease.installed()
      let version = try PostgresPrograms.find().majorVersion()
      try release.require(forPostgres: version)
      return "\(release) runs, and can back up PostgreSQL \(version)"
    }
  }

  private static func textReaders() -> Doctor.Finding {
    finding("scans, PDFs", advice: "; gantry fhir needs tesseract-ocr, tesseract-ocr-eng and poppler-utils") {
      try ProgramTrial.run("pdftotext", "-v")
      try ProgramTrial.run("pdftoppm", "-v")
      guard try ProgramTrial.run("tesseract", "--list-langs").contains("\neng\n") else {
        throw CommandError("Tesseract has no English data")
      }
      return "Tesseract and poppler run"
    }
  }

  private static func richText() -> Doctor.Finding {
    finding("RTF", advice: "; gantry hl7 needs the package unrtf to read reports in RTF") {
      try ProgramTrial.run("unrtf", "--version")
      return "unrtf runs"
    }
  }

  private static func radiology() -> Doctor.Finding {
    finding("radiology") {
      try ProgramTrial.run(RadiologyProgram.path(), "--help")
      try ProgramTrial.run(RadiologyProgram.path(of: "gantry-dicom"), status: dicomUsageStatus)
      return "gantry-radiology and gantry-dicom run"
    }
  }

  private static func failover() -> Doctor.Finding {
    finding("failover") {
      try FailoverGroup.checkPrograms()
      try ProgramTrial.run("patroni", "--version")
      return "Patroni and etcd run"
    }
  }

  private static func finding(_ check: String, advice: String = "", trial: () throws -> String) -> Doctor.Finding {
    do {
      return Doctor.Finding(check: check, verdict: .ok, text: try trial())
    } catch {
      let lines = "\(error)".split(separator: "\n").map { $0.drop(while: \.isWhitespace) }
      return Doctor.Finding(check: check, verdict: .warning, text: lines.joined(separator: "; ") + advice)
    }
  }
}
