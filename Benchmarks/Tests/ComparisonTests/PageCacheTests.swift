import Scratch
import Testing

@testable import Comparison

@Suite struct PageCacheTests {
  @Test func everyFileBelowAFolderIsReadWhole() throws {
    let folder = TemporaryFolder()
    defer { folder.remove() }
    try Files.makeFolder(folder.path + "/inner")
    try Files.write("abc", to: folder.path + "/short")
    try Files.write(String(repeating: "x", count: 600_000), to: folder.path + "/inner/long")
    #expect(PageCache.fill(from: folder.path) == 600_003)
    #expect(PageCache.fill(from: folder.path + "/missing") == 0)
  }
}
