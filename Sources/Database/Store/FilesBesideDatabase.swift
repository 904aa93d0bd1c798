internal import Environment

/// Files of one kind that lie beside a database. They are named after it, so that they come and go with it.
protocol FilesBesideDatabase {
  /// Stands in a file's name, between the database's name and the number. Stored.
  static var kind: String { get }
  var disk: any Disk { get }
  var directory: String { get }
  /// Of the database's first edition.
  var path: String { get }
}

extension FilesBesideDatabase {
  func path(of file: UInt64) -> String { "\(path)-\(Self.kind)-\(file)" }

  /// The numbers of the files that exist.
  func list() throws(StoreError) -> [UInt64] {
    let prefix: String = "\(path.dropFirst(directory.count + 1))-\(Self.kind)-"
    let names: [String] = try StoreError.attempt("could not list \(directory)") { () throws(DiskError) in
      try disk.list(directory)
    }
    return names.compactMap { $0.hasPrefix(prefix) ? UInt64($0.dropFirst(prefix.count)) : nil }
  }

  /// Nil if it is missing.
  func openFile(_ number: UInt64) throws(StoreError) -> (any File)? {
    try StoreError.attempt("could not open \(path(of: number))") { () throws(DiskError) in
      try disk.exists(path(of: number)) ? disk.open(path(of: number), create: false) : nil
    }
  }

  func remove(_ number: UInt64) throws(StoreError) {
    try StoreError.attempt("could not remove \(path(of: number))") { () throws(DiskError) in
      if try disk.exists(path(of: number)) { try disk.remove(path(of: number)) }
    }
  }

  func damaged(_ number: UInt64, _ what: String) -> StoreError {
    StoreError(.damaged(page: nil), "\(path(of: number)) is damaged: \(what)")
  }
}
