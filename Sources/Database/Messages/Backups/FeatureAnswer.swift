public import Bytes

/// A value that travels as ``Answer/feature(_:)``.
public protocol FeatureAnswer {
  func encode(into writer: inout ByteWriter)
  init(from reader: inout ByteReader) throws(MalformedBytes)
}

extension FeatureAnswer {
  public var answer: Answer {
    var writer: ByteWriter = ByteWriter(capacity: 64)
    encode(into: &writer)
    return .feature(writer.bytes)
  }

  /// Nil for a refusal or an answer of another kind.
  public init?(_ answer: Answer) {
    guard case .feature(let bytes) = answer else { return nil }
    var reader: ByteReader = ByteReader(bytes)
    guard let value: Self = try? Self(from: &reader), reader.isAtEnd else { return nil }
    self = value
  }
}
