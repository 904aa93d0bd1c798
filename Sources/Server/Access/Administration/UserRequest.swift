import Client
import Items
import NIOCore

/// The operations behind `gantry users`. Policies name them `gantry:NAME`.
enum UserOperation: String {
  case listPrincipals = "ListPrincipals"
  case getPrincipal = "GetPrincipal"
  case createPrincipal = "CreatePrincipal"
  case updatePrincipal = "UpdatePrincipal"
  case deletePrincipal = "DeletePrincipal"
  case addKey = "AddKey"
  case expireKeys = "ExpireKeys"
  case revokeKeys = "RevokeKeys"
  /// Only for the holder of the key ring.
  case enrol = "Enrol"
  /// Whether a change has reached a region. Every user may ask.
  case hasChange = "HasChange"
  /// The region's local records.
  case listRecords = "ListRecords"

  private static let prefix: String = APIFamily.gantry.rawValue + "."

  init?(target: String?) {
    guard let target, target.hasPrefix(Self.prefix) else { return nil }
    self.init(rawValue: String(target.dropFirst(Self.prefix.count)))
  }
}

/// The members of such a call.
struct UserRequest {
  let operation: UserOperation
  /// Null if the body cannot be read.
  let json: JSONValue

  /// For the audit.
  var subject: String? {
    guard let path: String = try? path() else { return nil }
    return (try? accessKey()).map { "\(path) \($0)" } ?? path
  }

  /// The ``StoredPrincipal/path`` that the request names.
  func path() throws(AccessError) -> String {
    let (kind, name): (String, String) = (try text("Kind") ?? "user", try text("Name") ?? "")
    guard kind == "user" || kind == "role" else { throw .invalid("Kind takes user or role.") }
    try IdentityNames.check(name, as: "The name of a \(kind)")
    return "\(kind)/\(name)"
  }

  func accessKey() throws(AccessError) -> String {
    let id: String = try text("AccessKeyId") ?? ""
    guard (16...128).contains(id.utf8.count), id.allSatisfy({ $0.isASCII && ($0.isUppercase || $0.isNumber) }) else {
      throw .invalid("An access key id takes 16 to 128 upper-case letters or digits.")
    }
    return id
  }

  func text(_ name: StaticString) throws(AccessError) -> String? {
    guard let value: JSONValue = json[name] else { return nil }
    guard let text: String = value.text else { throw .invalid("\(name) takes a string.") }
    return text
  }

  func seconds(_ name: StaticString, _ range: ClosedRange<Int>) throws(AccessError) -> Int? {
    guard let value: JSONValue = json[name] else { return nil }
    guard let number: Int = value.integer, range.contains(number) else {
      throw .invalid("\(name) takes \(range.lowerBound) to \(range.upperBound) seconds.")
    }
    return number
  }

  /// An object of strings. A null removes its name.
  func changes(_ name: StaticString) throws(AccessError) -> [(name: String, text: String?)] {
    guard case .object(let members) = json[name] ?? .object([]),
      members.allSatisfy({ $0.value == .null || $0.value.text != nil })
    else { throw .invalid("\(name) takes an object of strings.") }
    return members.map { (String(decoding: $0.name, as: UTF8.self), $0.value.text) }
  }
}

extension UserRequest {
  init(_ operation: UserOperation, _ body: ByteBuffer) {
    let fits: Bool = body.readableBytes <= AccessLimits.requestBytesMax
    self.init(operation: operation, json: (fits ? try? JSONValue(parsing: Array(buffer: body)) : nil) ?? .null)
  }
}
