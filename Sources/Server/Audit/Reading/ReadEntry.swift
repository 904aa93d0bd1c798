import Bytes
import DataAPI
import Items

/// An entry as the commands show it.
package struct ReadEntry {
  let chain: String
  let sequence: UInt64
  var stored: [UInt8]

  var value: JSONValue { (try? JSONValue(parsing: stored)) ?? .null }

  package var time: String { value["time"]?.text ?? "" }
  /// Earlier than ``time`` in a summary of polls.
  var firstTime: String { value["firstTime"]?.text ?? time }
  var beginsFile: Bool { value["beginsFile"]?.bool == true }

  package var json: [UInt8] {
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    writer.member("chain", chain)
    writer.count("sequence", Int(sequence))
    return writer.bytes + [UInt8(ascii: ",")] + stored.dropFirst()
  }

  /// A line for the request, and one for each key.
  package var text: String {
    let entry: JSONValue = value
    let who: String? = entry["principal"]?.text ?? entry["accessKey"]?.text.map { "unverified:\($0)" }
    let rest: [StaticString] = ["address", "service", "operation", "subject", "decision", "error"]
    let repeats = entry["repeats"]?.integer.map { "(repeats since \(firstTime): \($0))" }
    let head: [String?] = [entry["time"]?.text, chain, who] + rest.map { entry[$0]?.text } + [repeats]
    let parts: [JSONValue] = (entry["accesses"]?.elements ?? []) + (entry["returned"]?.elements ?? [])
    let lines: [String] = [head.compactMap { $0 }.joined(separator: "  ")] + parts.flatMap(Self.lines)
    return lines.map { $0.printable }.joined(separator: "\n")
  }

  private static func lines(of part: JSONValue) -> [String] {
    guard let table: String = (part["table"] ?? part["bucket"])?.text else { return [] }
    let what: String = part["action"]?.text.map { "\(part["decision"]?.text ?? "") \($0)" } ?? "returned"
    let opening: String = "  \(what)  \(table)" + (part["index"]?.text.map { "/\($0)" } ?? "")
    let keys: [JSONValue] = part["keys"]?.elements ?? []
    return keys.isEmpty ? [opening] : keys.map { opening + $0.keyParts.map { "  \($0.name)=\($0.text)" }.joined() }
  }
}

extension JSONValue {
  /// The attributes of a key in DynamoDB's JSON.
  var keyParts: [(name: String, text: String)] {
    guard case .object(let members) = self else { return [] }
    return members.map { (member: Member) -> (name: String, text: String) in
      let value: JSONValue? = member.value["S"] ?? member.value["N"] ?? member.value["B"]
      return (String(decoding: member.name, as: UTF8.self), value?.text ?? "")
    }
  }
}
