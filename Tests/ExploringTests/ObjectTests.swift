import CallAnalysis
import Client
import Items
import Testing

@testable import Exploring

struct ObjectTests {
  private func call(_ method: String, _ path: String, body: String = "", source: String? = nil) throws -> ObjectCall? {
    let headers =
      [("Authorization", "Credential=k/1/r/s3/aws4_request")] + (source.map { [("X-Amz-Copy-Source", $0)] } ?? [])
    let request = HTTPRequest(method, path, headers: headers, body: Array(body.utf8))
    return ObjectCall(ServiceCall(request, try Mocks(["s3=http://127.0.0.1:1"])))
  }

  @Test func everyWayToStoreAndDeleteIsFollowed() throws {
    var objects = StoredObjects()
    let calls = try [
      call("PUT", "/bills"), call("PUT", "/bills/a%20b+c?x-id=PutObject"), call("PUT", "/bills/tagged?tagging"),
      call("POST", "/bills/large?uploads"), call("PUT", "/bills/large?partNumber=1&uploadId=7"),
      call("POST", "/bills/large?uploadId=7"), call("DELETE", "/bills/large?uploadId=8"),
      call("PUT", "/bills/R&D", body: "x"), call("PUT", "/bills/copy", source: "/bills/R%26D?versionId=1"),
      call("POST", "/bills?delete", body: "<Delete><Object><Key>R&amp;D</Key></Object></Delete>"),
      call("PUT", "/bills/draft"), call("DELETE", "/bills/draft"), call("GET", "/bills/other"),
    ]
    for case let call? in calls { objects.apply(call) }
    #expect(objects.names == ["bills/a b+c", "bills/large", "bills/copy"])
  }

  /// - Parameter link: of an item, with `ID` for the id that the object's name has too.
  private func run(link: String, id: String, state: String = "ready", then last: String) throws -> RunRecord {
    var script = RunScript()
    script.write("order", ["file": link.replacing("ID", with: id), "state": state])
    script.exit(0)
    var remains = Remains(items: script.record.changes.map { ($0.item, $0.new ?? .null) })
    for method in last == "GET" ? [] : ["PUT", last] {
      remains.objects.apply(try #require(try call(method, "/bills/new/\(id).pdf")))
    }
    script.record.remains = [remains]
    return script.record
  }

  @Test(arguments: ["s3://bills/new/ID.pdf", "new/ID.pdf", "ID.pdf", "ID"], ["DELETE", "GET"])
  func aFinishedItemMustHaveItsObject(link: String, last: String) throws {
    let baseline = Baseline(try ["7f3a", "91c0"].map { try run(link: link, id: $0, then: "PUT") })
    for (state, isProven) in [("ready", true), ("pending", false)] {
      let flaw = ObjectJudge(baseline: baseline, run: try run(link: link, id: "55d1", state: state, then: last))?.flaw
      #expect(flaw?.kind.rawValue == "missing-object" && flaw?.isProven == isProven)
    }
    #expect(ObjectJudge(baseline: baseline, run: try run(link: link, id: "55d1", then: "PUT"))?.flaw == nil)
  }

  @Test func theNameOfATemporaryObjectIsNoLink() throws {
    let runs = try ["7f3a", "91c0", "55d1"].map { try run(link: "ID.pdf", id: $0, then: "DELETE") }
    #expect(ObjectJudge(baseline: Baseline(Array(runs.prefix(2))), run: runs[2])?.flaw == nil)
  }
}
