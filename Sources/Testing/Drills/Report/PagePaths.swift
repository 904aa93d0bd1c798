/// Where the pages of several drills go whose names come from one path.
public enum PagePaths {
  /// `drills.html` of the drill `leader-kill` is `drills-leader-kill.html`, and of another file of that name
  /// `drills-leader-kill-2.html`. One drill alone has the path itself.
  ///
  /// - Parameter sources: names or paths of the drills.
  public static func paths(_ path: String, of sources: [String]) -> [String] {
    guard sources.count > 1 else { return sources.map { _ in path } }
    var taken: Set<String> = []
    return sources.map { source in
      let name = stem(of: source)
      var candidate = with(name, path)
      var number = 1
      while !taken.insert(candidate).inserted {
        number += 1
        candidate = with("\(name)-\(number)", path)
      }
      return candidate
    }
  }

  private static func stem(of source: String) -> String {
    let file = source.split(separator: "/").last.map(String.init) ?? source
    return file.split(separator: ".").first.map(String.init) ?? file
  }

  private static func with(_ name: String, _ path: String) -> String {
    guard let dot = path.lastIndex(of: "."), !path[dot...].contains("/") else { return "\(path)-\(name)" }
    return "\(path[..<dot])-\(name)\(path[dot...])"
  }
}
