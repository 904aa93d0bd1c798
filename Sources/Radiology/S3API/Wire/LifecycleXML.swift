internal import Dates
internal import DocumentKit
internal import WebService

extension LifecyclePolicy {
  static let sizeHeader = "x-amz-transition-default-minimum-object-size"
  private static let sizeChoices = ["all_storage_classes_128K", "varies_by_storage_class"]
  private static let rulesMax = 1_000
  private static let bytesMax = 128 << 10

  init(_ sent: XMLTree, headers: [String: String]) throws {
    var xml = sent
    try xml.expect([], repeated: ["Rule"])
    guard (1...Self.rulesMax).contains(xml.children.count), xml.document.utf8.count <= Self.bytesMax else {
      throw S3Error.malformed("A configuration takes 1 to \(Self.rulesMax) rules in at most 128 KiB.")
    }
    for place in xml.children.indices where xml.children[place]["ID"] == nil {
      xml.children[place].children.insert(XMLTree("ID", DocumentContent.newID()), at: 0)
    }
    let rules = try xml.children.map(Rule.init)
    guard Set(rules.map(\.id)).count == rules.count else { throw S3Error.argument("Each rule needs its own ID.") }
    guard let choice = Self.sizeChoices.firstIndex(of: headers[Self.sizeHeader] ?? Self.sizeChoices[0]) else {
      throw S3Error.request("\(Self.sizeHeader) takes \(Self.sizeChoices.joined(separator: " or ")).")
    }
    let enabled = zip(rules, xml.children).filter { $1["Status"]?.text == "Enabled" }.map(\.0)
    self.init(rules: enabled, xml: xml.document, archivesSmallObjects: choice == 1)
  }

  var headers: [String: String] { [Self.sizeHeader: Self.sizeChoices[archivesSmallObjects ? 1 : 0]] }
}

extension LifecyclePolicy.Rule {
  /// Buckets have no versions, so the actions for earlier versions never find anything to do.
  fileprivate init(_ xml: XMLTree) throws {
    let heads = ["ID", "Status", "Prefix", "Filter"]
    try xml.expect(
      heads + ["Expiration", "AbortIncompleteMultipartUpload", "NoncurrentVersionExpiration"],
      repeated: ["Transition", "NoncurrentVersionTransition"])
    self.init(id: xml["ID"]?.text ?? "")
    guard id.utf16.count <= 255 else { throw S3Error.argument("A rule's ID takes at most 255 characters.") }
    guard ["Enabled", "Disabled"].contains(xml["Status"]?.text), (xml["Prefix"] == nil) != (xml["Filter"] == nil) else {
      throw S3Error.malformed("A rule needs the Status Enabled or Disabled, and either Filter or Prefix.")
    }
    if xml.children.allSatisfy({ heads.contains($0.name) }) { throw S3Error.request("A rule needs an action.") }
    try read(filter: xml["Filter"] ?? XMLTree("Filter", [:], xml.all("Prefix")))
    if let end = xml["Expiration"], end.children.map(\.name) != ["ExpiredObjectDeleteMarker"] {
      expiration = try .init(end, daysMin: 1, beside: "ExpiredObjectDeleteMarker")
    }
    for transition in xml.all("Transition") { try read(transition: transition) }
    if let abort = xml["AbortIncompleteMultipartUpload"] {
      abortsUploadsAfterDays = try abort.days("DaysAfterInitiation", atLeast: 1)
      guard tags.isEmpty, sizeAbove == nil, sizeBelow == nil else {
        throw S3Error.request("AbortIncompleteMultipartUpload takes no filter of tags or sizes.")
      }
    }
    try checkOrder()
  }

  private mutating func read(filter: XMLTree) throws {
    guard filter.children.count <= 1 else { throw S3Error.malformed("Put several conditions of a Filter into And.") }
    let terms = filter["And"] ?? filter
    try terms.expect(["Prefix", "ObjectSizeGreaterThan", "ObjectSizeLessThan"], repeated: ["Tag"])
    (prefix, tags) = (terms["Prefix"]?.text ?? "", try TagSet.read(terms, countMax: TagSet.objectMax))
    (sizeAbove, sizeBelow) = (try terms.integer("ObjectSizeGreaterThan"), try terms.integer("ObjectSizeLessThan"))
    guard sizeAbove ?? 0 >= 0, sizeAbove ?? 0 < sizeBelow ?? .max else {
      throw S3Error.request("ObjectSizeGreaterThan must be at least 0, and below ObjectSizeLessThan.")
    }
  }

  private mutating func read(transition: XMLTree) throws {
    guard let tier = StorageClass(rawValue: transition["StorageClass"]?.text ?? ""), tier != .standard else {
      throw S3Error.malformed("A Transition needs a StorageClass other than STANDARD. \(StorageClass.advice)")
    }
    guard transitions[tier] == nil else { throw S3Error.request("A rule has two transitions to \(tier.rawValue).") }
    let daysMin = tier == .infrequent || tier == .oneZone ? 30 : 0
    transitions[tier] = try .init(transition, daysMin: daysMin, beside: "StorageClass")
  }

  private func checkOrder() throws {
    let moments = (StorageClass.allCases.map { transitions[$0] } + [expiration]).compactMap(\.self)
    for pair in zip(moments, moments.dropFirst()) {
      switch pair {
      case (.age(let earlier), .age(let later)), (.date(let earlier), .date(let later)):
        if earlier >= later { throw S3Error.argument("Colder tiers must come later, and the expiration last.") }
      default: throw S3Error.request("A rule takes either Days or Date in all its actions.")
      }
    }
  }
}

extension LifecyclePolicy.Moment {
  fileprivate init(_ xml: XMLTree, daysMin: Int, beside other: String) throws {
    try xml.expect([xml["Date"] == nil ? "Days" : "Date", other])
    if let date = xml["Date"] {
      guard let time = Timestamp(date.text.trimmed), time.microseconds % 86_400_000_000 == 0 else {
        throw S3Error.argument("Date must be midnight in UTC, such as 2030-01-01T00:00:00Z.")
      }
      self = .date(ms: Int(time.microseconds / 1_000))
    } else {
      self = .age(days: try xml.days("Days", atLeast: daysMin))
    }
  }
}

extension XMLTree {
  private static let daysMax = 1_000_000

  func days(_ element: String, atLeast least: Int) throws -> Int {
    guard let days = try integer(element) else { throw S3Error.malformed("\(name) needs \(element).") }
    guard (least...Self.daysMax).contains(days) else {
      throw S3Error.argument("\(element) of this \(name) takes \(least) to \(Self.daysMax).")
    }
    return days
  }
}
