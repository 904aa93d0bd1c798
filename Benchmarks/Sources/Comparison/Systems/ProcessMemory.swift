/// The memory of another process, from `/proc` (proc(5)).
struct ProcessMemory: Equatable {
  /// What is resident, with the mapped pages of files.
  var residentBytes: Int
  /// The part of it that the kernel cannot drop.
  var anonymousBytes: Int
  /// The most that was ever resident.
  var peakBytes: Int
}

extension ProcessMemory {
  init(pid: Int32) { self.init(status: Files.text("/proc/\(pid)/status") ?? "") }

  init(status: String) {
    func bytes(_ name: String) -> Int {
      let line: Substring? = status.split(separator: "\n").first { $0.hasPrefix(name + ":") }
      return (line.flatMap { Int(String($0.filter(\.isNumber))) } ?? 0) << 10
    }
    self.init(residentBytes: bytes("VmRSS"), anonymousBytes: bytes("RssAnon"), peakBytes: bytes("VmHWM"))
  }
}
