internal import Synchronization

/// Where a client's credentials come from, and when they are read again: temporary ones expire, and somebody else renews
/// them in a profile file or hands out new ones at an address.
///
/// The order is that of AWS's own clients: variables, profile files, an address. An address is asked only if a variable
/// names it. A source that they would use and Gantry cannot is refused, never skipped.
public final class CredentialSource: Sendable {
  /// New ones are fetched so long before the old ones expire.
  static let renewalSeconds = 300

  private enum Origin: Sendable {
    case fixed(AWSCredentials?)
    case profile(ProfileFiles)
    case address(any CredentialsAddress)
  }

  private struct Held: Sendable {
    var credentials: AWSCredentials
    /// Seconds since 1970; nil where nobody said.
    var expiresAt: Int?
  }

  private let origin: Origin
  private let held = Mutex<Held?>(nil)

  /// Credentials that stay as they are; nil: requests are not signed.
  public init(_ credentials: AWSCredentials?) { origin = .fixed(credentials) }

  /// - Throws: where the variables contradict each other, or name a profile or an address that cannot be used.
  public convenience init(environment: (String) -> String? = AWSCredentials.variable)
    throws(CredentialsError)
  {
    func set(_ name: String) -> String? { environment(name).flatMap { $0.isEmpty ? nil : $0 } }
    self.init(try Self.origin(environment: set))
  }

  private static func origin(environment: (String) -> String?) throws(CredentialsError) -> Origin {
    if let credentials = try AWSCredentials(environment: environment) { return .fixed(credentials) }
    let webIdentity = "AWS_WEB_IDENTITY_TOKEN_FILE"
    if environment(webIdentity) != nil { throw CredentialsError(unsupported: webIdentity) }
    let profile = try ProfileFiles(environment: environment)
    if try profile.keys() != nil { return .profile(profile) }
    try ProfileFiles.refuseOlderFiles(environment: environment)
    if let container = try ContainerCredentials(environment: environment) { return .address(container) }
    if let machine = try InstanceCredentials(environment: environment) { return .address(machine) }
    guard profile.asked == nil else { throw profile.lackOfKeys }
    return .fixed(nil)
  }

  private init(_ origin: Origin) { self.origin = origin }

  /// A key file comes after fixed credentials, and before all others.
  package func preferring(keyFile: String?) -> CredentialSource {
    guard let keyFile, fixed == nil else { return self }
    return CredentialSource(.profile(ProfileFiles(keyFile: keyFile)))
  }

  /// Those that never change; nil where they do, and where there are none.
  var fixed: AWSCredentials? {
    if case .fixed(let credentials) = origin { credentials } else { nil }
  }

  /// Whether they come from an address, whose failures may pass.
  package var isFetched: Bool { if case .address = origin { true } else { false } }

  /// Those to sign with now; nil: requests are not signed.
  package func credentials(_ http: HTTPClient, now: Int = SigningTime.now.secondsSince1970)
    async throws(CredentialsError)
    -> AWSCredentials?
  {
    let known = held.withLock { $0 }
    if let known, known.expiresAt.map({ now < $0 - Self.renewalSeconds }) ?? true { return known.credentials }
    switch origin {
    case .fixed(let credentials): return credentials
    case .profile(let files): return keep(try files.read(), until: nil)
    case .address(let address):
      do {
        let (credentials, expiresAt) = try await address.fetch(http)
        return keep(credentials, until: expiresAt)
      } catch {
        // The old ones do until they expire.
        if let known, let expiresAt = known.expiresAt, now < expiresAt { return known.credentials }
        throw error
      }
    }
  }

  private func keep(_ credentials: AWSCredentials, until expiresAt: Int?) -> AWSCredentials {
    held.withLock { $0 = Held(credentials: credentials, expiresAt: expiresAt) }
    return credentials
  }

  /// The service refused these: the next call reads again.
  package func forget(_ credentials: AWSCredentials?) {
    held.withLock { held in if held?.credentials == credentials { held = nil } }
  }
}
