internal import Dates
internal import Glibc
internal import Items
internal import TLS
internal import Topology

/// When a certificate of the cluster expires.
struct CertificateExpiry: Sendable {
  /// Its owner, `authority`, or a coordinator's name with ` (api)`.
  var name: String
  /// In seconds since 1970.
  var expiry: Int
  /// False for a file that the cluster does not use itself, such as a monitor's.
  var isNeeded = true
  var readAt = time(nil)

  static let header = ["CERTIFICATE", "EXPIRES", "LEFT"]
  private static let warningDays = 30
  private static let problemDays = 7

  var secondsLeft: Int { expiry - readAt }

  var severity: Severity {
    let days = secondsLeft / CertificateOrder.daySeconds
    return days < Self.problemDays && isNeeded ? .problem : days < Self.warningDays ? .warning : .ok
  }

  /// The earliest first. A process may still use an older certificate than its file holds: then that one counts.
  ///
  /// - Parameter metrics: the pages of processes, by name.
  static func all(of processes: [DescribedProcess], metrics: [String: [UInt8]]) -> [CertificateExpiry] {
    var found = metrics.flatMap { inUse(by: $0.key, $0.value) }
    if let folder = processes.first?.certificates {
      let needed = processes.map(\.name) + [CertificateFolder.authorityName, CertificateFolder.operatorName]
      for name in folder.names + [CertificateFolder.authorityName] {
        guard let expiry = try? PEMFile(folder.file(name)).expiries.min() else { continue }
        found.append(CertificateExpiry(name: name, expiry: expiry, isNeeded: needed.contains(name)))
      }
    }
    var seen: Set<String> = []
    return found.sorted { ($0.expiry, $0.name) < ($1.expiry, $1.name) }.filter { seen.insert($0.name).inserted }
  }

  private static func inUse(by process: String, _ page: [UInt8]) -> [CertificateExpiry] {
    let names = ["member": process, "api": "\(process) (api)", "authority": CertificateFolder.authorityName]
    return names.compactMap { kind, name in
      (page + [0]).withUnsafeBytes { bytes in
        let series = "\ngantry_tls_expiry_timestamp_seconds{certificate=\"\(kind)\"} "
        guard let text = bytes.bindMemory(to: CChar.self).baseAddress, let line = strstr(text, series),
          let expiry = UInt32(exactly: strtod(line + series.utf8.count, nil))
        else { return nil }
        return CertificateExpiry(name: name, expiry: Int(expiry))
      }
    }
  }

  var row: [String] {
    [
      name, CalendarTime(seconds: expiry).iso,
      secondsLeft < 0 ? "EXPIRED" : ClusterStatus.span(seconds: secondsLeft),
    ]
  }

  var json: JSONValue {
    .members([
      "name": .text(name), "expires": .text(CalendarTime(seconds: expiry).iso),
      "secondsLeft": .integer(secondsLeft), "severity": .text(severity.rawValue),
    ])
  }
}
