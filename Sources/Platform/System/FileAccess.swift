internal import Environment
internal import Glibc

/// Who may read what a process writes: its own user alone, since files hold items and passwords.
public enum FileAccess {
  static let newFile: mode_t = 0o600
  static let newDirectory: mode_t = 0o700
  private static let ofOthers: mode_t = 0o077

  /// What became of a directory that was there before.
  public struct Outcome: Equatable, Sendable {
    /// How many files and directories other users had rights to, and have no more.
    public var closed = 0
    /// The first one that stays open to others, with the system's reason; nil where there is none.
    public var stillOpen: String?
  }

  /// Takes the rights of other users from a directory and all that is in it: earlier releases, or whoever made the
  /// directory, may have given them some.
  ///
  /// Only a directory that holds nothing, or the file `proof`, is touched: what is in any other one may be somebody
  /// else's, `/tmp` for example. Symbolic links are not followed.
  public static func close(_ directory: String, proof: String) -> Outcome {
    var outcome = Outcome()
    let names = names(in: directory)
    guard let names, names.isEmpty || names.contains(proof) else { return outcome }
    var status = stat()
    // A directory where everybody may make files is shared on purpose.
    if stat(directory, &status) == 0, status.st_mode & S_ISVTX == 0 { close(directory, status, &outcome) }
    for name in names { closeTree("\(directory)/\(name)", &outcome) }
    return outcome
  }

  private static func closeTree(_ path: String, _ outcome: inout Outcome) {
    var status = stat()
    guard lstat(path, &status) == 0, status.st_mode & S_IFMT != S_IFLNK else { return }
    close(path, status, &outcome)
    guard status.st_mode & S_IFMT == S_IFDIR else { return }
    for name in names(in: path) ?? [] { closeTree("\(path)/\(name)", &outcome) }
  }

  private static func close(_ path: String, _ status: stat, _ outcome: inout Outcome) {
    guard status.st_mode & ofOthers != 0 else { return }
    if chmod(path, status.st_mode & 0o7777 & ~ofOthers) == 0 {
      outcome.closed += 1
    } else if outcome.stillOpen == nil {
      outcome.stillOpen = systemError("chmod", path).description
    }
  }

  /// Nil where the directory is missing or cannot be read.
  private static func names(in directory: String) -> [String]? { try? RealDisk().list(directory) }
}
