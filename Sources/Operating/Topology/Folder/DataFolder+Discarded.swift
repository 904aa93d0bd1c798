internal import Glibc
package import OS

/// The data of nodes that a restore has set aside. It may hold writes that the archive lacks, so only a wipe deletes it.
extension DataFolder {
  private static let discardedMark: String = ".discarded-"

  /// Returns the data's new path.
  package func discardData(of node: String, atMs time: some BinaryInteger) throws(CommandError) -> String {
    try move(dataPath(of: node), to: "\(dataPath(of: node))\(Self.discardedMark)\(time)")
  }

  /// Moves such data out of the folder of a node that is about to be removed. Returns the new paths.
  package func rescueDiscarded(of node: String) throws(CommandError) -> [String] {
    var paths: [String] = []
    for name: String in Files.names(in: folder(of: node)).sorted() where Self.isDiscarded(name) {
      let (source, target): (String, String) = ("\(folder(of: node))/\(name)", "\(path)/\(node).\(name)")
      // Another command may have been faster.
      do { paths.append(try move(source, to: target)) } catch { if !Files.isMissing(source) { throw error } }
    }
    return paths
  }

  /// What ``rescueDiscarded(of:)`` has moved.
  package var rescuedPaths: [String] {
    Files.names(in: path).filter { Self.isDiscarded(String($0.drop { $0 != "." }.dropFirst())) }.map { "\(path)/\($0)" }
  }

  private static func isDiscarded(_ name: String) -> Bool {
    let start: String = "data" + discardedMark
    return name.hasPrefix(start) && UInt64(name.dropFirst(start.count)) != nil
  }

  private func move(_ source: String, to target: String) throws(CommandError) -> String {
    guard rename(source, target) == 0 else { throw .system("cannot rename \(source)", errno) }
    return target
  }
}
