import Client
import Items
import Logging
import Synchronization
import Testing

@testable import Streams

@Suite struct ThrottlingTests {
  private final class Warnings: Sendable {
    let count = Atomic(0)
  }

  private struct Counting: LogHandler {
    let warnings: Warnings
    var metadata = Logger.Metadata()
    var logLevel = Logger.Level.warning

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
      get { metadata[key] }
      set { metadata[key] = newValue }
    }

    func log(event: LogEvent) { warnings.count.add(1, ordering: .relaxed) }
  }

  @Test(.timeLimit(.minutes(2))) func fiveReadersShareFiveReadsASecondWithoutLossOrWarning() async throws {
    let table = FakeStreams()
    for number in 0..<40 { table.write(Sample.patient("p\(number)")) }
    table.split("s1")
    let server = try AmazonServer(AmazonService(table))
    server.service.behaviour.withLock { ($0.readsPerSecondMax, $0.emptyPortions) = (5, 0) }
    let warnings = Warnings()
    let logger = Logger(label: "reader") { _ in Counting(warnings: warnings) }
    try await HTTPClient.during { http in
      let client = DynamoClient(
        endpoints: [server.tables], streams: [server.streams], region: "eu-west-1", source: CredentialSource(nil),
        http: http, retries: RetryPolicy(attemptsMax: 1, firstDelayMs: 1, delayMsMax: 1))
      let service = ServiceConnection(client: client, http: http)
      try await withThrowingTaskGroup(of: [String].self) { group in
        for _ in 0..<5 {
          group.addTask {
            var reader = ShardReader(service, stream: TestBench.stream, shard: "s1", after: nil, logger: logger)
            var read: [String] = []
            while case .records(let page) = try await reader.next() { read += page.map(\.sequence) }
            return read
          }
        }
        for try await read in group { #expect(read.count == 40 && read == Set(read).sorted()) }
      }
    }
    #expect(server.service.refused["LimitExceededException", default: 0] > 5)
    let logged = warnings.count.load(ordering: .relaxed)
    #expect(logged == 0)
    await server.stop()
  }

  @Test func onlyThrottlingIsExcusedAndOnlyForAWhile() {
    var backoff = ThrottleBackoff()
    #expect(!backoff.excuses(.transient("The text names a LimitExceededException.")))
    var waits: [Int] = []
    while backoff.excuses(.throttled("")) { waits.append(backoff.nextWaitMs()) }
    #expect(waits.count == ThrottleBackoff.quietRefusalsMax)
    #expect(waits[0] <= 100 && waits.dropFirst(4).allSatisfy((500...1_000).contains) && Set(waits).count > 10)
  }
}
