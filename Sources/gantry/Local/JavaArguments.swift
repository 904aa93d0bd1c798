/// Turns a command line for DynamoDB Local into one for `gantry local`.
enum JavaArguments {
  /// The arguments of other commands stay as they are.
  static func translated(_ arguments: [String]) -> [String] {
    guard let first = arguments.first else { return arguments }
    if first == "local" { return local(arguments.dropFirst()) }
    // An unquoted `-cors *` lists the jar file again.
    let head = arguments.prefix { $0 != "-cors" && $0 != "--cors" }
    if first.hasPrefix("-"), arguments.contains("-jar"), let jar = head.lastIndex(where: isJar) {
      return local(arguments[(jar + 1)...])
    }
    return hasOneDash(first) && first != "-help" ? local(arguments[...]) : arguments
  }

  private static func isJar(_ word: String) -> Bool {
    !word.hasPrefix("-") && word.hasSuffix(".jar") && word.lowercased().contains("dynamo")
  }

  private static func hasOneDash(_ word: String) -> Bool {
    word.count > 2 && word.hasPrefix("-") && word.dropFirst().first?.isLetter == true
  }

  /// The parser would read `-sharedDB` as single letters, find `-h` among them, and exit with 0.
  private static func local(_ words: ArraySlice<String>) -> [String] {
    let own = words.filter { !$0.hasPrefix("-X") && !($0.hasPrefix("-D") && $0.contains("=")) }
    return ["local"] + own.map { hasOneDash($0) ? "-" + $0 : $0 }
  }
}
