internal import Glibc
internal import OS
internal import TLS
internal import Topology

/// Renews the certificates of a running cluster. It leaves missing, damaged and foreign files to the operator.
struct CertificateRenewal {
  private static let interval = Duration.seconds(5)

  private let log: SupervisorLog
  private var nextLook = ContinuousClock.now + interval
  private var lastFailure: String?

  init(log: SupervisorLog) { self.log = log }

  mutating func look(after processes: [ClusterPlan.Process]) {
    guard let folder = processes.first?.certificates, nextLook <= .now else { return }
    nextLook = .now + Self.interval
    let names = processes.map(\.name) + [CertificateFolder.operatorName]
    guard names.contains(where: { Self.due($0, in: folder) != nil }) else { return }
    do {
      try folder.changing { () throws(CommandError) in
        for name in names { try renew(name, in: folder) }
      }
      lastFailure = nil
    } catch {
      if error.message != lastFailure { log.write("certificates expire soon and cannot be renewed: \(error.message)") }
      lastFailure = error.message
    }
  }

  private func renew(_ name: String, in folder: CertificateFolder) throws(CommandError) {
    guard let old = Self.due(name, in: folder) else { return }
    let signer = try folder.signer()
    guard signer.expiries[0] > old.expiries[0] else {
      throw CommandError("the authority expires too; begin a new one: gantry certificates rotate --authority add")
    }
    guard signer.isSigned(by: try CertificateFolder.read(folder.bundlePath)) else { throw folder.foreignSigner }
    let order = CertificateOrder(name, like: old)
    try Files.replace(folder.file(name), with: try order.issued(by: signer, days: CertificateOrder.daysByDefault))
    if order.kind == .edge { folder.reloadPostgres() }
    log.write("renewed the certificate of \(name)")
  }

  private static func due(_ name: String, in folder: CertificateFolder) -> PEMFile? {
    guard let file = try? PEMFile(folder.file(name)),
      file.expiries[0] < time(nil) + CertificateFolder.renewalDays * CertificateOrder.daySeconds,
      let bundle = try? PEMFile(folder.bundlePath), file.isSigned(by: bundle)
    else { return nil }
    return file
  }
}
