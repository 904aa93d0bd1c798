/// A parsed YAML value with its line, independent of the parser.
indirect enum SettingsContent: Sendable {
  case scalar(String, quoted: Bool)
  case sequence([SettingsValue])
  case mapping([(key: String, line: Int, value: SettingsValue)])
}

struct SettingsValue: Sendable {
  static let depthMax = 32

  var line: Int
  var content: SettingsContent

  /// YAML 1.2, section 10.3.2. A value that is left out is an error here, as it mostly is a slip.
  var isNull: Bool {
    if case .scalar(let text, quoted: false) = content { ["~", "null", "Null", "NULL"].contains(text) } else { false }
  }

  /// What was found, for an error: short, and never a whole structure.
  var summary: String {
    switch content {
    case .scalar("", quoted: false): "empty"
    case .scalar(let text, quoted: true): "the text \"\(text.prefix(60))\""
    case .scalar(let text, quoted: false): "'\(text.prefix(60))'"
    case .sequence: "a list"
    case .mapping: "a group of keys"
    }
  }

  /// A JSON string; also a valid double-quoted YAML scalar.
  static func quoted(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": result += "\\\""
      case "\\": result += "\\\\"
      case "\n": result += "\\n"
      case "\r": result += "\\r"
      case "\t": result += "\\t"
      case _ where scalar.value < 0x20:
        let digits = String(scalar.value, radix: 16)
        result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }
}
