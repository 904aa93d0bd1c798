/// Who a request says has signed it, and for what.
public struct SignatureClaim: Equatable, Sendable {
  public let accessKey: String
  public let sessionToken: String?
  public let region: String
  public let service: String
}

/// The owner of an access key.
public protocol SignatureOwner: AnyObject {
  var secretKey: String { get }
}

/// Why a signature is refused.
public enum SignatureFault: Error, Equatable, Sendable {
  case missing
  /// With a sentence that says what is malformed.
  case incomplete(String)
  case unknownKey
  /// Signed too long before or after the present.
  case skewed(SigningTime)
  /// The day or the last word of the credential is wrong.
  case wrongScope
  case mismatch
}
