import CallAnalysis
import Client
import Testing

/// One after the other, so that no test listens on the port of another's dead coordinator.
@Suite(.serialized) struct ApplicationEndpointTests {
  @Test func unitsAreCountedAndHiddenFromTheApplication() async throws {
    let (report, _) = try await FakeCoordinator.run([.answers]) { _, put in
      let answer: HTTPResponse? = await put()
      #expect(answer?.body == Array("{}".utf8))
      #expect(answer?.header("x-amz-crc32") == "2745614147")
    }
    #expect(report.calls == 1 && report.writeUnits == 3 && report.readUnits == 0)
  }

  @Test func aDeadCoordinatorIsPassedOver() async throws {
    let (report, puts) = try await FakeCoordinator.run([.answers, .isDead]) { endpoint, put in
      endpoint.prefer("c2")
      let answer: HTTPResponse? = await put()
      #expect(answer?.status == 200)
    }
    #expect(puts == [1, 0])
    #expect(report.sightings.map(\.coordinators) == [["c2", "c1"]])
  }

  @Test func aBrokenConnectionIsPassedOnAndNothingIsRepeated() async throws {
    let (report, puts) = try await FakeCoordinator.run([.breaks, .breaks]) { _, put in
      let answer: HTTPResponse? = await put()
      #expect(answer == nil)
    }
    #expect(puts.sorted() == [0, 1])
    #expect(report.failedCalls == 1)
  }

  @Test func aPausedCoordinatorCostsAtMostTheCallsThatItHas() async throws {
    let (_, puts) = try await FakeCoordinator.run([.isPaused, .answers]) { _, put in
      _ = await put()
      let answer: HTTPResponse? = await put()
      #expect(answer?.status == 200)
    }
    #expect(puts[0] + puts[1] == 2)
  }

  @Test func withoutACoordinatorTheServiceIsUnavailable() async throws {
    let (report, _) = try await FakeCoordinator.run([.isDead]) { _, put in
      let answer: HTTPResponse? = await put()
      #expect(answer?.status == 503)
    }
    #expect(report.failedCalls == 1)
  }
}
