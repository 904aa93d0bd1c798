import Policies
import Settings

let origin = RequestOrigin(address: nil, isSecure: true, region: "eu-central-1", timeMs: 0)
let tables = "arn:aws:dynamodb:eu-central-1:000000000000:table/"

func caseFile(_ name: String) throws -> String {
  try TextFile.read("\(#filePath.dropLast("Support.swift".count))cases/\(name)")
}

func stored(_ name: String, _ kind: PolicyDocument.Kind = .identity) throws -> PolicyDocument {
  try PolicyDocument(Array(caseFile(name + ".json").utf8), kind: kind, name: name)
}

/// Takes the members of each statement.
func policy(_ statements: String..., version: String = "2012-10-17") throws -> PolicyDocument {
  let list = statements.map { "{\($0)}" }.joined(separator: ",")
  return try PolicyDocument(
    Array(#"{"Version":"\#(version)","Statement":[\#(list)]}"#.utf8), kind: .identity, name: "p")
}

/// The members of a statement about everything.
func everything(_ effect: String = "Allow", if condition: String = "") -> String {
  #""Effect":"\#(effect)","Action":"*","Resource":"*","Condition":{\#(condition)}"#
}
