internal import Items
internal import Records
internal import Tables

/// The entries of the list of doubts that are in no chart.
extension ChartQueries {
  static let reviewedPartitions: Set = [StudyReview.partition, KeptMessage.partition, IdentityConflict.partition]

  func review() async throws -> JSONValue {
    var newestStudies = Self.query(StudyReview.partition, sort: nil)
    newestStudies.isDescending = true
    var openPairs = Self.query(IdentityConflict.partition, sort: nil)
    openPairs.filter = "attribute_not_exists(dismissedAt)"
    let studies = try await rows(newestStudies, columns: ShownAttributes.reviewEntry.map(\.name))
    let messages = try await rows(
      Self.query(KeptMessage.partition, sort: nil), columns: KeptMessage.columns + [KeptMessage.bucketColumn])
    var pairs = try await rows(openPairs, columns: IdentityConflict.columns)
    for place in pairs.indices.prefix(BoardLimits.namedConflictsMax) {
      let one = try await person(pairs[place]["patient"]?.text)
      let other = try await person(pairs[place]["otherPatient"]?.text)
      pairs[place] = pairs[place].setting(["profile": one, "otherProfile": other])
    }
    func shown(_ rows: [JSONValue], of source: DoubtEntry.Source) -> JSONValue {
      .array(rows.prefix(BoardLimits.listedRowsMax).map { Self.addingCommands(to: $0, of: source) })
    }
    let isCut = [studies, messages, pairs].contains { $0.count > BoardLimits.listedRowsMax }
    return .members([
      "studies": shown(studies, of: .study), "messages": shown(messages, of: .message),
      "conflicts": shown(pairs, of: .conflict), "more": .bool(isCut),
    ])
  }

  private static func addingCommands(to row: JSONValue, of source: DoubtEntry.Source) -> JSONValue {
    let id = source == .study ? row["studyId"] : row["id"]
    let commands = DoubtCommands(source, id: id?.text ?? "", fault: row["fault"]?.text, bucket: row["bucket"]?.text)
    return row.setting(["commands": commands.json()])
  }

  /// It asks only for the columns, so a kept message's text never reaches the board.
  private func rows(_ query: TableRead, columns: [String]) async throws -> [JSONValue] {
    var read = query
    var names: [String] = []
    for column in columns { names.append(read.placeholders.name(column)) }
    read.projection = names.joined(separator: ", ")
    read.limit = BoardLimits.listedRowsMax + 1
    let found: [AttributeMap] = try await table.items(read, countMax: BoardLimits.listedRowsMax + 1)
    return found.map { item in
      let members: [JSONValue.Member] = columns.compactMap { name in
        let text = String?(stored: item[Array(name.utf8)])
        return JSONValue.Member(name, showing: text, bytesMax: BoardLimits.detailBytesMax)
      }
      return JSONValue.object(members)
    }
  }

  private func person(_ id: String?) async throws -> JSONValue? {
    guard let id, let profile = try await items(of: id, key: RecordKey.profileSort).first else { return nil }
    return .object(Patient(profile).shown(ShownAttributes.person))
  }
}
