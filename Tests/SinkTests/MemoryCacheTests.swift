import Cache
import Testing

struct MemoryCacheTests {
  @Test("A full store keeps the entry that is in use, and stays within its bound") func bound() async {
    let store = MemoryCacheStore(bytesMax: 20_000)
    let keys = (0..<100).map { "key \($0)" }
    for key in keys {
      await store.set([key: [UInt8](repeating: 1, count: 1_000)], seconds: 3_600)
      #expect(await store.get([keys[0], key]).count == Set([keys[0], key]).count)
    }
    #expect(await store.get(keys).count <= 20)
  }
}
