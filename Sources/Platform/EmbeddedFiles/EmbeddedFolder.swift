package import CEmbeddedFiles

/// Text files that are part of the binary. A new file needs an entry in the `files.c` of its folder's C target.
package struct EmbeddedFolder: Sendable {
  /// The YAML files of `Cluster`. `CEmbeddedFiles` lists them.
  package static let cluster = EmbeddedFolder(cluster_files)

  private static let mediaTypes = [
    ".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml",
  ]

  /// The keys are paths within the folder.
  package private(set) var texts: [String: String] = [:]

  package init(_ list: UnsafePointer<EmbeddedFile>) {
    var file = list
    while let path = file.pointee.path {
      texts[String(cString: path)] = String(cString: file.pointee.text)
      file += 1
    }
  }

  /// What a web server sends for a URL's path. Nil if the folder has no such file.
  package func served(at path: String) -> (contentType: String, body: [UInt8])? {
    let name = path == "/" ? "index.html" : String(path.dropFirst())
    guard path.hasPrefix("/"), let text = texts[name],
      let type = Self.mediaTypes.first(where: { name.hasSuffix($0.key) })?.value
    else { return nil }
    return (type + "; charset=utf-8", Array(text.utf8))
  }
}
