internal import Items
public import OS
public import Topology

/// `gantry cluster logs NAME [-f]`.
public struct LogReading: Sendable {
  let path: String

  /// - Parameter name: a process of the cluster, or `supervisor`.
  public init(_ folder: DataFolder, _ name: String) throws(CommandError) {
    let known = (try ClusterState.load(folder)?.processes ?? []) + ["supervisor"]
    guard known.contains(name) else {
      throw CommandError("there is no '\(name)': there are \(known.joined(separator: ", "))", exitCode: 2)
    }
    path = folder.logPath(of: name)
  }

  /// Gives the log to `emit` in pieces; with `follow` goes on for ever as it grows, also through a rotation.
  ///
  /// - Parameter asJSON: each line becomes `{"line":"…"}`.
  public func read(follow: Bool, asJSON: Bool, emit: ([UInt8]) -> Void) throws(CommandError) {
    let log = try LogFollower(path, mustExist: !follow)
    while true {
      if asJSON { try log.readLines { emit(Self.document($0)) } } else { try log.read(emit) }
      guard follow else { break }
      Pause.milliseconds(100)
    }
    // A crash or a full disk leaves a last line without its end.
    if !log.unfinishedLine.isEmpty { emit(Self.document(log.unfinishedLine[...])) }
  }

  private static func document(_ line: ArraySlice<UInt8>) -> [UInt8] {
    Array((JSONValue.members(["line": .text(String(decoding: line, as: UTF8.self))]).compact + "\n").utf8)
  }
}
