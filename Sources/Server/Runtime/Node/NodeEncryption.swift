import Ciphers
import Environment
import KeyRings
import Logging
import Node
internal import Serving
import Settings
import System
import Telemetry

/// Gives a node process its cipher, and shows whether its data is encrypted.
enum NodeEncryption {
  /// Nil without the setting. Blocks.
  static func cipher(_ settings: NodeSettings, _ logger: Logger) throws -> (any Cipher)? {
    guard let source = settings.encryption else { return nil }
    let path: String = "\(settings.data)/\(MasterKeySource.nodeRing)"
    let state: DataEncryption.State? = try DataEncryption.state(of: settings.data, on: RealDisk())
    let isFirst: Bool = state == nil || state == .unencrypted
    guard try isFirst || RealDisk().exists(path) else {
      throw ProcessFailure("The key ring \(path) is missing: put a copy back, or replace the node.")
    }
    let ring: KeyRing = try KeyRing.open(path, master: source, create: isFirst)
    if state != nil, state != .encrypted { logger.notice("encrypting the data; the node serves when that is done") }
    return ring.cipher(for: "node data")
  }

  /// Once the node has opened its data.
  static func show(_ settings: NodeSettings, _ logger: Logger, in registry: inout MetricRegistry) throws {
    let isOn: Bool = settings.encryption != nil
    let hasRemains: Bool = try isOn && DataEncryption.state(of: settings.data, on: RealDisk()) == .converting
    if hasRemains { logger.warning("a damaged store is not encrypted: restart the node once its replica is rebuilt") }
    registry.sampledGauge("gantry_disk_encrypted", help: "1 if all of the node's data is encrypted.") {
      isOn && !hasRemains ? 1 : 0
    }
  }
}
