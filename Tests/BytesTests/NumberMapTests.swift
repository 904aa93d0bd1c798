import Bytes
import Testing

@Suite struct NumberMapTests {
  @Test(arguments: [UInt64(8), 100, 5_000]) func agreesWithADictionary(keys: UInt64) {
    var map = NumberMap<Int>()
    var model: [UInt64: Int] = [:]
    for step in 0..<20_000 {
      let drawn = Hash64.hash([], seed: UInt64(step))
      // Keys of procedures have their highest bit set.
      let key = drawn % keys | drawn & 1 << 63
      if (drawn >> 32) % 5 < 2 {
        #expect(map.removeValue(forKey: key) == model.removeValue(forKey: key))
      } else {
        #expect(map[key] == model[key])
        (map[key], model[key]) = (step, step)
      }
    }
    #expect(map.count == model.count)
    #expect(map.keys.sorted() == model.keys.sorted() && map.values.sorted() == model.values.sorted())
  }
}
