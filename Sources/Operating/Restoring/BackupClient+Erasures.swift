internal import Client
internal import Items
internal import OS

extension BackupClient {
  /// The entries of the archive's list of erasures. Empty if the endpoint is not Gantry.
  package func erasures() async throws -> [[UInt8]] {
    let answer: JSONValue
    do throws(CallError) { answer = try await call("ListArchivedTables", of: .gantry, [:]) } catch {
      if error.code == "UnknownOperationException" { return [] }
      throw error
    }
    guard answer["LacksErasures"] != JSONValue.bool(true) else {
      throw CommandError("the archive's objects under cluster/erasures/ cannot be read")
    }
    return (answer["Erasures"]?.elements ?? []).map { Array(($0["Entry"]?.text ?? "").utf8) }
  }
}
