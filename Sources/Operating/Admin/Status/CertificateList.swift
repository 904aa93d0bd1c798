internal import Dates
internal import Glibc
internal import Items
public import OS
internal import TLS
public import Topology

/// What a folder of certificates holds, and when it expires.
public struct CertificateList: Sendable {
  private struct Entry: Sendable {
    var name: String
    var kind: String?
    var expiry: Int?
    var hosts: [String] = []
    var problem: String?

    var daysLeft: Int? { expiry.map { ($0 - time(nil)) / CertificateOrder.daySeconds } }

    var expiryText: String? { expiry.map { CalendarTime(seconds: $0).iso } }
  }

  private let folder: CertificateFolder
  private let entries: [Entry]

  public init(_ folder: CertificateFolder) throws(CommandError) {
    guard Files.exists(folder.bundlePath) else { throw folder.noAuthority }
    let bundle: PEMFile = try CertificateFolder.read(folder.bundlePath)
    let authorities: [Entry] = bundle.expiries.map {
      Entry(name: CertificateFolder.authorityName, kind: "authority", expiry: $0)
    }
    self.folder = folder
    entries = authorities + folder.names.map { Self.entry($0, folder, bundle) }
  }

  /// Whether every certificate can be used now, and for that many more days.
  public func isValid(forDays days: Int) -> Bool { problems(withinDays: days).isEmpty }

  /// One line for each certificate that cannot be used now, or expires within that many days.
  public func problems(withinDays days: Int) -> [String] {
    let limit: Int = time(nil) + days * CertificateOrder.daySeconds
    return entries.compactMap { (entry: Entry) -> String? in
      if let problem: String = entry.problem { return "\(entry.name).pem is not valid: \(problem)" }
      if (entry.expiry ?? 0) > limit { return nil }
      return "\(entry.name).pem expires too soon for --valid-for \(days): \(entry.expiryText ?? "-")"
    }
  }

  public var json: String {
    let all: [JSONValue] = entries.map { (entry: Entry) -> JSONValue in
      .members([
        "name": .text(entry.name), "kind": .text(entry.kind), "file": .text(folder.file(entry.name)),
        "expires": .text(entry.expiryText), "daysLeft": .integer(entry.daysLeft),
        "hosts": .array(entry.hosts.map { .text($0) }), "problem": .text(entry.problem),
      ])
    }
    return JSONValue.members(["certificates": .array(all), "nextStep": .text(folder.nextStep?.rawValue)]).indented
  }

  public var text: String {
    let rows: [[String]] = entries.map { (entry: Entry) -> [String] in
      let last: String = entry.problem.map { "NOT VALID: \($0)" } ?? entry.hosts.joined(separator: ", ")
      return [
        "\(entry.name).pem", entry.kind ?? "-", entry.expiryText ?? "-", entry.daysLeft?.description ?? "-", last,
      ]
    }
    return "In \(folder.path):\n" + ClusterStatus.table(["FILE", "KIND", "EXPIRES", "DAYS", "HOSTS"], rows) + advice
  }

  private var advice: String {
    guard let step: CertificateFolder.AuthorityStep = folder.nextStep else { return "" }
    let condition: String =
      step == .retire ? "every process has its new certificate" : "every process and client has the new authority.pem"
    return "\nThe authority is being replaced. When \(condition), run:\n"
      + "  gantry certificates rotate --authority \(step.rawValue) --dir \(ShellWord.quoted(folder.path))\n"
  }

  private static func entry(_ name: String, _ folder: CertificateFolder, _ bundle: PEMFile) -> Entry {
    do throws(TLSFailure) {
      let file: PEMFile = try PEMFile(folder.file(name))
      let hosts: Set<String> = Set(file.names.map { String($0.drop { $0 != ":" }.dropFirst()) })
      return Entry(
        name: name, kind: CertificateOrder(name, like: file).kind.rawValue, expiry: file.expiries[0],
        hosts: hosts.subtracting([MemberFiles.name]).sorted(), problem: file.refusal(by: bundle))
    } catch {
      return Entry(name: name, problem: error.description)
    }
  }
}
