internal import Items
internal import KeyRings
internal import Node
internal import System

/// What the files under a folder say about their encryption.
struct EncryptionReport {
  private typealias Line = (path: String, value: String)

  private var nodes: [Line] = []
  private var rings: [Line] = []

  init(under folder: String) throws {
    for path: String in try KeyRotation.files(under: folder) {
      if path.hasSuffix(KeyRing.suffix) { rings.append((path, try KeyRing.masterFingerprint(of: path))) }
      guard path.hasSuffix("/identity") else { continue }
      let directory: String = String(path.dropLast("/identity".count))
      guard try RealDisk().exists(directory + "/journal") else { continue }
      let state: DataEncryption.State? = try? DataEncryption.state(of: directory, on: RealDisk())
      nodes.append((directory, state?.rawValue ?? "unknown"))
    }
    if nodes.isEmpty, rings.isEmpty {
      throw KeyRingError("no node keeps data under \(folder); name its folder with --data")
    }
  }

  var isEncrypted: Bool { nodes.allSatisfy { $0.value == DataEncryption.State.encrypted.rawValue } }

  func print(asJSON: Bool) {
    guard asJSON else {
      for node: Line in nodes { Terminal.print("\(node.path): \(node.value)") }
      for ring: Line in rings { Terminal.print("\(ring.path): master key \(ring.value)") }
      return
    }
    let states = nodes.map { JSONValue.members(["path": .text($0.path), "state": .text($0.value)]) }
    let keys = rings.map { JSONValue.members(["path": .text($0.path), "masterKey": .text($0.value)]) }
    Terminal.print(JSONValue.members(["nodes": .array(states), "keyRings": .array(keys)]).compact)
  }
}
