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

  /// Says which options `--config` overrides, if any. Parsed values cannot tell a default from an option that repeats it.
  ///
  /// - Parameter kept: the options that also apply beside a file.
  static func conflictWithConfig(keeping kept: [Substring]) -> String? {
    let others = options.filter { $0 != "--config" && !kept.contains($0) }.map { "'\($0)'" }
    guard options.contains("--config"), !others.isEmpty else { return nil }
    return
      "--config takes every setting from its file; leave out \(others.joined(separator: ", ")), or change the file."
  }

  /// The names of the long options.
  static var options: [Substring] { all.filter { $0.hasPrefix("--") }.map { $0.prefix { $0 != "=" } } }
}
