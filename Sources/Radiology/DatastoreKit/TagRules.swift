internal import WebService

package enum TagRules {
  private static let countMax = 50

  package static func adding(_ new: [(key: String?, value: String?)], to old: [String: String]) throws -> [String:
    String]
  {
    var tags = old
    for (key, value) in new {
      guard let key, (1...128).contains(key.utf16.count), !key.hasPrefix("aws:"), let value, value.utf16.count <= 256
      else {
        throw WebError.invalid("A tag has a key of 1 to 128 characters without 'aws:', and a value of up to 256.")
      }
      tags[key] = value
    }
    guard tags.count <= countMax else { throw WebError.invalid("A datastore takes at most \(countMax) tags.") }
    return tags
  }

  /// - Parameter form: gives the ARN of an id.
  package static func datastore(in arn: String, named name: String, form: (String) -> String) throws -> String {
    guard let id = try? BodyMembers.id(String(arn.suffix(32)), named: name), arn == form(id) else {
      throw WebError.invalid("Only datastores have tags. \(name) must be \(form("ID")).")
    }
    return id
  }
}
