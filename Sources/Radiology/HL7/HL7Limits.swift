/// Bounds on what senders send.
public enum HL7Limits {
  /// A message, or a batch that comes in one frame.
  public static let frameBytesMax: Int = 16 << 20
  public static let messagesPerFrameMax: Int = 10_000
  public static let segmentsMax: Int = 10_000
  public static let headerBytesMax: Int = 2_048
  public static let fieldsMax: Int = 100
  public static let repetitionsMax: Int = 10_000
  public static let fileBytesMax: Int = 64 << 20
}
