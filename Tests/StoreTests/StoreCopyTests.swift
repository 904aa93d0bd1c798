import Environment
import Raft
import SimulatedDisk
import Testing

@testable import Store

@Suite struct StoreCopyTests {
  @Test(arguments: 1...8) func aCopyHasItsRowsWhateverIsWrittenMeanwhile(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    let (source, target) = try (open(), open())
    var model: [[UInt8]: [UInt8]] = [:]
    func write(_ count: Int) {
      for _ in 0..<count {
        let key = [UInt8(random.below(200))]
        model[key] = random.chance(1, in: 3) ? nil : [UInt8(random.below(256))]
        if let value = model[key] { source.put(key, value) } else { source.delete(key) }
      }
      source.advance(to: LogPosition(index: source.applied.index + 1, term: 1))
    }
    write(200)
    let copy = StoreCopy(of: source, into: target, below: [200]) { $0[0] % 2 == 0 }
    while !copy.isComplete {
      let view = try source.view()
      let step = copy.step(view, bytesMax: 30)
      write(20)
      try step()
      view.close()
    }
    copy.detach()
    let (expected, position) = (model.filter { $0.key[0] % 2 == 0 }, source.applied)
    write(20)
    try copy.install(with: [], at: position, metadata: [1])()

    var found: [[UInt8]: [UInt8]] = [:]
    try copy.installed?.scan(from: [], to: nil) { key, value in
      found[key] = value
      return .proceed
    }
    #expect(found == expected)
    #expect(copy.installed?.durable == position)
  }

  private func open() throws -> ShardStore {
    try ShardStore.open(disk: SimulatedDisk(), directory: "/store", configuration: StoreConfiguration(seed: 1))
  }
}
