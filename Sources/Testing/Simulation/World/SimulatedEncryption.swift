import Ciphers
import Environment
import Messages

/// Whether the nodes of a region encrypt their disks.
enum SimulatedEncryption: Sendable {
  case off
  case fromTheStart
  /// Each node converts its files when it restarts.
  case afterARestart

  /// Encryption changes which sectors a crash tears. The seeds up to this one are known to reach the probes and the planted
  /// bugs, so they stay as they are.
  private static let lastPlainSeed: UInt64 = 1_500

  init(seed: UInt64) {
    let cycle: [SimulatedEncryption] = [.off, .fromTheStart, .off, .afterARestart]
    self = seed > Self.lastPlainSeed ? cycle[Int(seed % 4)] : .off
  }

  /// The real cipher, with a key and nonces that follow from the node and its life.
  func cipher(of machine: SimulatedMachine) -> (any Cipher)? {
    guard self == .fromTheStart || (self == .afterARestart && machine.life > 1) else { return nil }
    var nonces: SeededRandom = SeededRandom(seed: machine.life)
    let key: [UInt8] = [UInt8](repeating: UInt8(truncatingIfNeeded: machine.id.rawValue), count: AES256GCM.keyBytes)
    return AES256GCM(key: key, random: &nonces)
  }
}
