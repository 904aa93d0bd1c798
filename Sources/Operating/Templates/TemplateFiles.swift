internal import OS
internal import Settings

/// Reads each file once, as JSON or YAML. Short tags become their long forms, and `<<` is merged.
final class TemplateFiles {
  private static let bytesMax = 32 << 20
  private static let filesMax = 1_000

  private var known: [String: [Value]] = [:]
  private(set) var notes: [String] = []

  static func text(_ path: String) throws -> String {
    var text = try TextFile.text(path, bytesMax: bytesMax, tooLarge: "which is the limit for a template")
    // Some tools of Windows end a file with Ctrl-Z.
    while text.last == "\u{1A}" { text.removeLast() }
    return text
  }

  /// The path of a file that another file names.
  static func path(_ name: String, beside file: String) -> String {
    var name = name.replacing("\\", with: "/")
    if name.hasPrefix("./") { name.removeFirst(2) }
    guard !name.hasPrefix("/"), let slash = file.lastIndex(of: "/") else { return name }
    return file[...slash] + name
  }

  static func isFolder(_ path: String) -> Bool { Files.exists(path + "/.") }

  func document(_ path: String) throws -> Value {
    let all = try documents(path)
    guard all.count < 2 else { throw all[1].refusal("a second document begins here; this file may hold one") }
    return all.first ?? Value(line: 1, content: .mapping([]), file: path)
  }

  /// A document that a file holds as a text.
  func document(_ text: String, within value: Value) throws -> Value {
    try Self.parse(text, "\(value.file ?? "") (TemplateBody)").first.map(plain) ?? value
  }

  func documents(_ path: String) throws -> [Value] {
    if let documents = known[path] { return documents }
    guard known.count < Self.filesMax else {
      throw SettingsError(file: path, "the template names more than \(Self.filesMax) files")
    }
    let text = try Self.text(path)
    let documents: [Value]
    do { documents = try Self.parse(text, path) } catch {
      throw SourceCode.advice(path: path, text: text).map { SettingsError(file: path, $0) } ?? error
    }
    known[path] = try documents.map(plain)
    return known[path] ?? []
  }

  private static func parse(_ text: String, _ path: String) throws -> [Value] {
    guard let first = text.first(where: { !$0.isWhitespace }), "{[".contains(first) else {
      return try Value.parse(text, file: path, as: .template).map { [$0] } ?? []
    }
    do { return try LinedJSON.documents(text, file: path) } catch {
      // YAML may begin with a bracket too. It would take the `//` of a comment into the next key.
      let hasComments = text.split(whereSeparator: \.isNewline).contains { $0.drop(while: \.isWhitespace).first == "/" }
      guard !hasComments, let value = try? Value.parse(text, file: path, as: .template) else { throw error }
      return [value]
    }
  }

  private func plain(_ value: Value) throws -> Value {
    if let elements = value.elements { return value.with(list: try elements.map(plain)) }
    guard value.isMapping else { return value }
    var entries: [Entry] = []
    var inherited: [Entry] = []
    var places: [String: Int] = [:]
    for (key, line, written) in value.entries {
      let member = try plain(written)
      if key == "<<", member.oneOrMore.allSatisfy(\.isMapping) {
        inherited += member.oneOrMore.flatMap(\.entries)
      } else if let place = places[key] {
        let twice = SettingsError(file: value.file ?? "", line: line, "'\(key)' is given twice")
        guard !entries[place].value.mentionsTable else { throw twice }
        if entries[place].value.json != member.json { notes.append("\(twice); the later value counts") }
        entries[place] = (key, line, member)
      } else {
        places[key] = entries.count
        entries.append((Self.longForm(key), line, member))
      }
    }
    for entry in inherited where places.updateValue(0, forKey: entry.key) == nil { entries.append(entry) }
    return value.with(.mapping(entries))
  }

  private static func longForm(_ key: String) -> String {
    guard key.utf8.first == UInt8(ascii: "!"), key.dropFirst().first?.isLetter == true else { return key }
    return (key == "!Ref" || key == "!Condition" ? "" : "Fn::") + key.dropFirst()
  }
}
