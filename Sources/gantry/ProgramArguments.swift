internal import OS

enum ProgramArguments {
  /// The program's name, then its arguments.
  ///
  /// The Swift runtime finds no arguments if a preloaded library, such as libfaketime, has changed the environment. Every
  /// command would then print the help and succeed. The kernel still knows them.
  static let all: [String] = {
    guard CommandLine.arguments.isEmpty else { return CommandLine.arguments }
    guard let bytes = try? Files.read("/proc/self/cmdline") else {
      fatalError("The program cannot read its arguments.")
    }
    return bytes.dropLast().split(separator: 0, omittingEmptySubsequences: false).map {
      String(decoding: $0, as: UTF8.self)
    }
  }()
}
