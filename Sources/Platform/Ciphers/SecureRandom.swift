internal import CCipher

/// Random bytes for keys and secrets.
public enum SecureRandom {
  public static func bytes(_ count: Int) -> [UInt8] {
    var bytes: [UInt8] = [UInt8](repeating: 0, count: count)
    gantry_random_bytes(&bytes, count)
    return bytes
  }
}
