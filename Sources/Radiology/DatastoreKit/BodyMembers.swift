internal import Bytes
internal import Digests
package import Items
package import WebService

/// One JSON object of a request. It refuses members that would have no effect.
package struct BodyMembers {
  package static let account = "000000000000"

  package let json: JSONValue

  package init(_ json: JSONValue, of owner: String, taking names: [String]) throws {
    guard case .object(let members) = json else { throw WebError.invalid("\(owner) must be a JSON object.") }
    self.json = .object(members.filter { $0.value != .null })
    for member in self.json.fields where member.value != .object([]) {
      let name = String(decoding: member.name.prefix(64), as: UTF8.self)
      guard names.contains(name) else {
        throw WebError.invalid("Gantry does not serve '\(name)'. \(owner) takes \(names.joined(separator: ", ")).")
      }
    }
  }

  package init(_ call: any WebCall, taking names: [String], bytesMax: Int = 64 << 10) async throws {
    let body = try await call.body(bytesMax: bytesMax)
    try self.init(body.isEmpty ? .object([]) : (try? JSONValue(parsing: body)) ?? .null, of: "The body", taking: names)
  }

  package func has(_ name: String) -> Bool { json.member(name) != nil }

  package func text(_ name: String, bytesMax: Int = 2_048) throws -> String {
    guard let text = json.member(name)?.text, text.utf8.count <= bytesMax else {
      throw WebError.invalid("\(name) must be a string of at most \(bytesMax) bytes.")
    }
    return text
  }

  package func word(_ name: String, bytesMax: Int, signs: String = "._/#-") throws -> String {
    let word = try text(name, bytesMax: bytesMax)
    guard !word.isEmpty, word.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || signs.contains($0)) }) else {
      throw WebError.invalid("\(name) must consist of letters, digits and the signs '\(signs)'.")
    }
    return word
  }

  package func choice(_ name: String, of choices: [String]) throws -> String {
    try Self.choice(json.member(name)?.text ?? "", named: name, of: choices)
  }

  package func role(_ name: String) throws -> String {
    let role = try text(name)
    guard role.wholeMatch(of: #/arn:aws(-[^:]+)?:iam::[0-9]{12}:role/.+/#) != nil else {
      throw WebError.invalid("\(name) must be like arn:aws:iam::\(Self.account):role/NAME.")
    }
    return role
  }

  /// The id of what the request makes. A repeated request gets the same one.
  package func newID(in scope: String, token name: String = "clientToken") throws -> String {
    let token = try word(name, bytesMax: 64, signs: "._-")
    return Self.id(from: "\(scope)/\(token)")
  }

  package static func id(from seed: String) -> String { Array(SHA256.hash(Array(seed.utf8)).prefix(16)).hexadecimal }

  package static func id(_ text: String, named name: String) throws -> String {
    guard text.utf8.count == 32, text.allSatisfy({ $0.isASCII && ($0.isLowercase || $0.isNumber) }) else {
      throw WebError.invalid("\(name) must be 32 digits and lower-case letters.")
    }
    return text
  }

  fileprivate static func choice(_ text: String, named name: String, of choices: [String]) throws -> String {
    guard choices.contains(text) else {
      throw WebError.invalid("\(name) must be \(choices.joined(separator: " or ")).")
    }
    return text
  }
}

extension WebCall {
  package func id(_ name: String) throws -> String { try BodyMembers.id(parameters[name] ?? "", named: name) }

  package func option(_ name: String) -> String? { query.last { $0.name == name }?.value }

  package func option(_ name: String, of choices: [String]) throws -> String? {
    try option(name).map { try BodyMembers.choice($0, named: name, of: choices) }
  }
}

extension WebError {
  package static let reusedToken = inConflict("This clientToken was used with other parameters. Choose a new one.")

  package static func inConflict(_ message: String) -> Self { Self(409, "ConflictException", message) }
  package static func noSuch(_ thing: String) -> Self {
    Self(404, "ResourceNotFoundException", "There is no such \(thing).")
  }
}

extension JSONValue {
  package static func timestamp(ms: Int) -> JSONValue { .decimal(Double(ms) / 1_000) }

  package static func texts(_ texts: [String: String]) -> JSONValue {
    .object(texts.sorted { $0.key < $1.key }.map { .init(name: Array($0.utf8), value: .text($1)) })
  }
}
