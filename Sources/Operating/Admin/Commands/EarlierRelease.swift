internal import Glibc
public import OS
internal import Supervisor
internal import Telemetry
public import Topology

/// The binary of an earlier release, for rehearsing an upgrade.
public struct EarlierRelease: Sendable {
  private static let startSecondsMax: Int = 120

  private let path: String

  /// - Throws: unless the path names another build of this release, or the release before.
  public init(_ path: String) throws(CommandError) {
    var status: stat = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG, access(path, X_OK) == 0 else {
      throw CommandError("\(path) is not a program; name the gantry binary of an earlier release")
    }
    self.path = try Files.resolved(path)
    guard self.path != (try Program.ownExecutable()) else {
      throw CommandError("\(path) is the running program; name the gantry binary of an earlier release")
    }
    let version = try ProgramTrial.run(self.path, "--version").split(whereSeparator: \.isWhitespace).last ?? ""
    guard version == Release.previous || version == Release.version else {
      throw CommandError("\(path) is version \(version); \(Release.upgradeAdvice)")
    }
  }

  /// Lets a copy of it start a cluster on free ports, and then replaces the copy with the running program, as an
  /// operator does. So the earlier release writes all files, and each process is upgraded by its next start.
  public func start(_ topology: String, in folder: DataFolder) async throws {
    // Only a folder with a lock file can be wiped, and a start that fails may leave none.
    if let held: Int32 = try folder.lock() { FileLock.release(held) }
    try copy(to: folder.releasePath)
    let arguments: [String] = [
      "cluster", "up", "--detach", "--port", "0", "--topology", topology, "--data", folder.path,
    ]
    let command: ProcessIdentity = try Program(executable: folder.releasePath, arguments: arguments).start(
      output: .file(folder.releaseLogPath))
    guard try await succeeds(command), Files.exists(folder.descriptionPath) else {
      let said: Substring = Files.text(folder.releaseLogPath)?.split(separator: "\n").last ?? "it gave no reason"
      throw CommandError("\(path) did not start \(topology): \(said)")
    }
    try Files.removeTree(folder.releasePath)
    guard symlink(try Program.ownExecutable(), folder.releasePath) == 0 else {
      throw CommandError.system("cannot replace \(folder.releasePath)", errno)
    }
  }

  private func copy(to target: String) throws(CommandError) {
    guard let bytes: [UInt8] = try Files.read(path) else { throw CommandError("\(path) is gone") }
    let descriptor: Int32 = open(target, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o700)
    guard descriptor >= 0 else { throw .system("cannot create \(target)", errno) }
    defer { close(descriptor) }
    try Files.write(bytes, to: descriptor, target)
  }

  private func succeeds(_ command: ProcessIdentity) async throws -> Bool {
    let deadline: ContinuousClock.Instant = .now + .seconds(Self.startSecondsMax)
    var status: Int32 = 0
    while waitpid(command.pid, &status, WNOHANG) == 0 {
      if Task.isCancelled || ContinuousClock.now > deadline { kill(command.pid, SIGKILL) }
      try? await TaskTimer.sleep(for: .milliseconds(20))
    }
    try Task.checkCancellation()
    return status == 0
  }
}

extension ClusterCondition {
  /// Whether a process is up and runs the same binary as the caller. The system is asked at the time of this call.
  public func runsThisRelease(_ name: String) -> Bool {
    guard let pid: Int32 = processes[name]?.identity?.pid else { return false }
    var (own, other): (stat, stat) = (stat(), stat())
    guard stat("/proc/self/exe", &own) == 0, stat("/proc/\(pid)/exe", &other) == 0 else { return false }
    return own.st_dev == other.st_dev && own.st_ino == other.st_ino
  }
}
