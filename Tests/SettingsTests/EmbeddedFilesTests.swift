import CBoardPage
import COperatorPage
import EmbeddedFiles
import Foundation
import Testing

struct EmbeddedFilesTests {
  private func expect(_ embedded: EmbeddedFolder, holds path: String, endingIn suffix: String = "") throws {
    let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../" + path)
    let names = try FileManager.default.subpathsOfDirectory(atPath: folder.path).filter { $0.hasSuffix(suffix) }
    #expect(Set(names).symmetricDifference(embedded.texts.keys) == [], "Each file needs an entry in files.c.")
    for (name, text) in embedded.texts {
      #expect(try String(contentsOf: folder.appending(path: name), encoding: .utf8) == text, "\(name)")
    }
  }

  @Test func everyFileIsEmbeddedUnderItsOwnName() throws {
    try expect(.cluster, holds: "Cluster", endingIn: ".yaml")
    try expect(EmbeddedFolder(board_page_files), holds: "Sources/Radiology/CBoardPage/page")
    try expect(EmbeddedFolder(operator_page_files), holds: "Sources/Operating/COperatorPage/page")
  }

  @Test func aPathIsNoBuiltInName() {
    #expect(BuiltIn.applicationDrills.names.contains("throttling"))
    #expect(!BuiltIn.drills.names.contains { $0.hasSuffix("throttling") })
    #expect(BuiltIn.drills.text("applications/throttling") == nil)
  }
}
