internal import HTTPServer

/// The XML of STS.
enum STSAnswer {
  static func success(_ action: QueryForm.Action, _ content: String, requestID: String) -> HTTPAnswer {
    let metadata: String = element("ResponseMetadata", ["RequestId": requestID])
    let result: String = "\(action.rawValue)Result"
    return document("\(action.rawValue)Response", "<\(result)>\(content)</\(result)>\(metadata)", status: 200)
  }

  static func failure(_ error: AccessError, requestID: String) -> HTTPAnswer {
    let side: String = error.stsStatus < 500 ? "Sender" : "Receiver"
    let content: String = element("Error", ["Type": side, "Code": error.stsCode, "Message": error.message])
    return document("ErrorResponse", content + texts(["RequestId": requestID]), status: error.stsStatus)
  }

  static func element(_ name: String, _ children: KeyValuePairs<String, String>) -> String {
    "<\(name)>\(texts(children))</\(name)>"
  }

  static func texts(_ texts: KeyValuePairs<String, String>) -> String {
    texts.map { "<\($0.key)>\($0.value.unicodeScalars.map(escaped).joined())</\($0.key)>" }.joined()
  }

  private static func escaped(_ scalar: Unicode.Scalar) -> String {
    switch scalar {
    case "<": "&lt;"
    case ">": "&gt;"
    case "&": "&amp;"
    case "\0"..<" ", "\u{FFFE}", "\u{FFFF}": "?"
    default: String(scalar)
    }
  }

  private static func document(_ root: String, _ content: String, status: Int) -> HTTPAnswer {
    let text: String = "<\(root) xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\">\(content)</\(root)>\n"
    return HTTPAnswer(status: status, contentType: "text/xml", body: Array(text.utf8))
  }
}
