internal import Load

/// Commands of MongoDB. A row is the document `{_id, v}`, and the collection has no other index.
enum MongoCalls {
  private static let collection = ComparisonSource.table.utf8

  static func replace(_ key: [UInt8], _ value: [UInt8]) -> WireCall {
    write("update") { command in
      command.documents("updates", count: 1) { update, _ in
        update.document("q") { $0.text("_id", key) }
        update.document("u") { $0.text("v", value) }
      }
    }
  }

  static func insertAll(_ rows: [KeyedValue]) -> WireCall {
    write("insert") { command in
      command.documents("documents", count: rows.count) { row, place in
        row.text("_id", rows[place].key)
        row.text("v", rows[place].value)
      }
    }
  }

  static func find(_ key: [UInt8], concern: String) -> WireCall {
    call("find") { command in
      command.document("filter") { $0.text("_id", key) }
      command.document("readConcern") { $0.text("level", concern.utf8) }
    }
  }

  static func initiate(set: String, ports: [Int]) -> WireCall {
    let body = BSONWriter.document { command in
      command.document("replSetInitiate") { settings in
        settings.text("_id", set.utf8)
        settings.documents("members", count: ports.count) { member, place in
          member.integer("_id", place)
          member.text("host", "127.0.0.1:\(ports[place])".utf8)
        }
      }
      command.text("$db", "admin".utf8)
    }
    return WireCall("replSetInitiate", body: body)
  }

  /// A command without arguments.
  static func admin(_ name: String) -> WireCall {
    let body = BSONWriter.document { command in
      command.integer(name, 1)
      command.text("$db", "admin".utf8)
    }
    return WireCall(name, body: body)
  }

  private static func write(_ name: String, _ members: (inout BSONWriter) -> Void) -> WireCall {
    call(name) { command in
      members(&command)
      command.document("writeConcern") { concern in
        concern.text("w", "majority".utf8)
        concern.flag("j")
      }
    }
  }

  private static func call(_ name: String, _ members: (inout BSONWriter) -> Void) -> WireCall {
    let body = BSONWriter.document { command in
      command.text(name, collection)
      members(&command)
      command.text("$db", collection)
    }
    return WireCall(name, body: body)
  }
}
