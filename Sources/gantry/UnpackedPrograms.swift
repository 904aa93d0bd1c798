internal import Glibc
internal import OS

/// `Cluster/setup` unpacks some programs, such as Redis and etcd, because installing them would start a service. It links
/// them in `.build/programs`.
enum UnpackedPrograms {
  /// Does nothing unless this binary lies below `.build`. Call it before any thread starts.
  static func addToSearchPath() {
    guard let executable: String = try? Program.ownExecutable() else { return }
    let parts: [Substring] = executable.split(separator: "/")
    guard let build: Int = parts.lastIndex(of: ".build") else { return }
    let folder: String = "/" + parts[...build].joined(separator: "/") + "/programs"
    let path: String = Program.ownVariables["PATH"] ?? "/bin:/usr/bin"
    let isListed: Bool = path.split(separator: ":").contains(Substring(folder))
    if Files.exists(folder), !isListed { setenv("PATH", "\(path):\(folder)", 1) }
  }
}
