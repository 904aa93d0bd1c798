internal import Glibc
public import Losses
public import OS
internal import Settings
package import TLS

/// An authority and the certificates that it has issued. Each file is replaced in one step, and only its owner can read it.
/// ```
/// authority.pem        the authorities to trust: one, or two during a change. It holds no secret.
/// authority.key        certificate and key of the authority that signs
/// authority.next.key   the same of its successor, until that is used
/// NAME.pem             a certificate and its key
/// ```
public struct CertificateFolder: Equatable, Sendable {
  /// The steps of replacing an authority. The files of one step must have reached every process before the next.
  public enum AuthorityStep: String, Sendable {
    case add, use, retire
  }

  package static let authorityName: String = "authority"

  public let path: String

  public init(_ path: String) { self.path = path }

  package var bundlePath: String { file(Self.authorityName) }
  var signerPath: String { "\(path)/authority.key" }
  var successorPath: String { "\(path)/authority.next.key" }

  package func file(_ name: String) -> String { "\(path)/\(name).pem" }

  package var names: [String] {
    Files.names(in: path).filter { $0.hasSuffix(".pem") }.map { String($0.dropLast(".pem".count)) }.filter(Self.isName)
  }

  /// Makes the authority, unless it is there.
  public func create() throws(CommandError) {
    try Files.makeFolder(path)
    try changing { () throws(CommandError) in
      if Files.exists(bundlePath) {
        _ = try signer()
        return
      }
      if !Files.exists(signerPath) { try Files.replace(signerPath, with: try CertificateOrder.newAuthority()) }
      try trust([try signer()])
    }
  }

  public func issue(_ order: CertificateOrder, days: Int) throws(CommandError) {
    guard Self.isName(order.name) else {
      throw CommandError("a certificate's name takes \(ProcessName.form), and is not 'authority'", exitCode: 2)
    }
    try changing { () throws(CommandError) in
      let target: String = file(order.name)
      guard !Files.exists(target) else {
        throw CommandError("\(target) exists; remove it first, or renew it with: gantry certificates rotate")
      }
      try Files.replace(target, with: try order.issued(by: try signer(), days: days))
    }
  }

  /// Gives every certificate a new key, or takes a step of replacing the authority. An interrupted call can be repeated.
  public func rotate(authority step: AuthorityStep?, days: Int) throws(CommandError) {
    try changing { () throws(CommandError) in
      switch step {
      case nil: try reissue(by: try signer(), days: days)
      case .add: try addSuccessor()
      case .use: try useSuccessor(days: days)
      case .retire: try retirePredecessor()
      }
      reloadPostgres()
    }
  }

  /// What ``rotate(authority:days:)`` would overwrite or forget.
  public func losses(ofRotating step: AuthorityStep?) throws(CommandError) -> [Loss] {
    let signer = try step == .use && nextStep == .use ? Self.read(successorPath) : signer()
    if let step { try expect(step) }
    guard signer.isSigned(by: try Self.read(bundlePath)) else { throw foreignSigner }
    if step == .add { return [] }
    let issued = try issued()
    if step == .retire {
      let left = issued.filter { !$0.file.isSigned(by: signer) }.map { "\($0.name).pem" }
      let advice = "\(NameList.text(left)) would lose their trust, so first run: gantry certificates rotate"
      let what = "every authority in \(bundlePath) except that of authority.key"
      return [Loss(.forget, what, left.isEmpty ? .named : .lastCopy(advice: advice))]
    }
    return issued.map { Loss(.overwrite, "the certificate and key in \($0.file.path)", .named) }
      + (step == .use ? [Loss(.overwrite, "the old authority's key in \(signerPath)", .named)] : [])
  }

  /// Nil unless the authority is being replaced.
  package var nextStep: AuthorityStep? {
    let isOverlapping: Bool = ((try? PEMFile(bundlePath))?.expiries.count ?? 0) > 1
    if Files.exists(successorPath) { return isOverlapping ? .use : .add }
    return isOverlapping && Files.exists(signerPath) ? .retire : nil
  }

  private func expect(_ step: AuthorityStep) throws(CommandError) {
    let due: AuthorityStep = nextStep ?? .add
    guard step == due else {
      throw CommandError("the next step is --authority \(due.rawValue), not \(step.rawValue)")
    }
  }

  private func addSuccessor() throws(CommandError) {
    try expect(.add)
    let present: PEMFile = try signer()
    try Files.replace(successorPath, with: try CertificateOrder.newAuthority())
    try trust([present, try Self.read(successorPath)])
  }

  private func useSuccessor(days: Int) throws(CommandError) {
    try expect(.use)
    try reissue(by: try Self.read(successorPath), days: days)
    guard rename(successorPath, signerPath) == 0 else { throw .system("cannot write \(signerPath)", errno) }
  }

  private func retirePredecessor() throws(CommandError) {
    try expect(.retire)
    try trust([try signer()])
  }

  /// Changes nothing if a file cannot be read.
  private func reissue(by signer: PEMFile, days: Int) throws(CommandError) {
    for (name, old) in try issued() {
      try Files.replace(file(name), with: try CertificateOrder(name, like: old).issued(by: signer, days: days))
    }
  }

  /// Without the certificates of other authorities.
  private func issued() throws(CommandError) -> [(name: String, file: PEMFile)] {
    let bundle = try Self.read(bundlePath)
    let all = try names.map { (name) throws(CommandError) in (name: name, file: try Self.read(file(name))) }
    return all.filter { $0.file.isSigned(by: bundle) }
  }

  private func trust(_ authorities: [PEMFile]) throws(CommandError) {
    try Files.syncNames(in: path)
    try Files.replace(bundlePath, with: authorities.map(\.firstCertificateText).joined())
  }

  package func signer() throws(CommandError) -> PEMFile {
    guard Files.exists(signerPath) else { throw noAuthority }
    return try Self.read(signerPath)
  }

  package var foreignSigner: CommandError {
    CommandError("the key that signs is not that of an authority in \(bundlePath); put the right files back")
  }

  package var noAuthority: CommandError {
    if Files.exists(bundlePath) { return CommandError("\(signerPath) is missing; use the folder that has this key") }
    return CommandError(
      "there is no authority in \(path); give the topology 'tls: required', or run: gantry certificates init --dir DIR")
  }

  /// Only one command changes the folder at a time.
  package func changing(_ body: () throws(CommandError) -> Void) throws(CommandError) {
    let descriptor: Int32 = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { throw errno == ENOENT ? noAuthority : .system("cannot open \(path)", errno) }
    defer { close(descriptor) }
    while flock(descriptor, LOCK_EX) != 0, errno == EINTR {}
    try body()
    try Files.syncNames(in: path)
  }

  package static func read(_ path: String) throws(CommandError) -> PEMFile {
    do { return try PEMFile(path) } catch { throw CommandError(error.description) }
  }

  private static func isName(_ name: String) -> Bool { ProcessName.isValid(name) && name != authorityName }
}
