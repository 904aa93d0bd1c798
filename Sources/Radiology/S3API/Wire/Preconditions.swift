internal import Client
internal import DocumentKit
internal import WebService

/// The headers `If-…` and `Range` (RFC 9110, sections 13 and 14).
struct Preconditions {
  let headers: [String: String]
  /// What stands before their names.
  var prefix = ""

  /// For reads. Returns false if the reader has this object already.
  func wants(_ object: ObjectRecord) throws -> Bool {
    guard matches("if-match", object) ?? isUnchanged(since: "if-unmodified-since", object) ?? true else {
      throw S3Error.precondition
    }
    return !(matches("if-none-match", object) ?? isUnchanged(since: "if-modified-since", object) ?? false)
  }

  func allowWrite(over object: ObjectRecord?) throws {
    if let object {
      if matches("if-match", object) == false || matches("if-none-match", object) == true { throw S3Error.precondition }
    } else if headers["if-match"] != nil {
      throw S3Error.noKey
    }
  }

  /// Nil for the whole object. As on Amazon, a malformed range and a list of ranges are ignored.
  func range(of object: ObjectRecord) throws -> Range<Int>? {
    guard let (unit, bounds) = headers["range"]?.cut(at: "="), unit == "bytes", bounds.contains("-"),
      [nil, object.quotedTag, object.headers["last-modified"]].contains(headers["if-range"])
    else { return nil }
    let (size, (first, last)) = (object.content.size, bounds.cut(at: "-"))
    guard let end = last.isEmpty && !first.isEmpty ? .max : Int(last), end >= 0,
      let start = first.isEmpty ? max(0, size - end) : Int(first), first.isEmpty || start <= end
    else { return nil }
    guard start < size else { throw S3Error.invalidRange }
    return start..<(first.isEmpty ? size : min(end, size - 1) + 1)
  }

  private func matches(_ name: String, _ object: ObjectRecord) -> Bool? {
    headers[prefix + name]?.split { ", \"".contains($0) }.contains { $0 == "*" || $0 == object.entityTag }
  }

  private func isUnchanged(since name: String, _ object: ObjectRecord) -> Bool? {
    headers[prefix + name].flatMap(SigningTime.init(sentDate:)).map { object.modifiedMs / 1_000 <= $0.secondsSince1970 }
  }
}
