import Load
import Testing

@Suite struct OperationTests {
  @Test("An operation is one call unless a second is named") func oneCall() {
    #expect(LoadOperation(kind: 0, WireCall("GetItem", body: [])).then == nil)
  }
}
