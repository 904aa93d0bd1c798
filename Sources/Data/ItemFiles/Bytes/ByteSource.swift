/// A file, piece by piece.
package protocol ByteSource: AnyObject {
  /// The next piece; empty only at the end, and then always.
  func read() throws -> [UInt8]
  /// Throws if the reading is to stop. One packed piece can unpack to many gigabytes without a record.
  func checkInterruption() throws
}

extension ByteSource {
  package func checkInterruption() {}
}

/// A file that is in memory.
package final class WholeSource: ByteSource {
  private var bytes: [UInt8]

  package init(_ bytes: [UInt8]) { self.bytes = bytes }

  package func read() -> [UInt8] { exchange(&bytes, with: []) }
}

/// The raw values are the API's.
package enum Compression: String, Sendable {
  case gzip = "GZIP"
  case zstd = "ZSTD"
  case none = "NONE"

  /// How its files begin.
  package var mark: [UInt8] {
    switch self {
    case .gzip: [0x1F, 0x8B]
    case .zstd: [0x28, 0xB5, 0x2F, 0xFD]
    case .none: []
    }
  }

  package func unpacking(_ source: any ByteSource) -> any ByteSource {
    switch self {
    case .gzip: UnpackingSource(source, GzipUnpacker())
    case .zstd: UnpackingSource(source, ZstdUnpacker())
    case .none: source
    }
  }
}

protocol Unpacker: AnyObject {
  var compression: Compression { get }
  /// Nil if the input is damaged. `isAtEnd`: a frame ended, so the file may end here.
  func unpack(
    _ input: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer
  ) -> (read: Int, written: Int, isAtEnd: Bool)?
}

/// Unpacks a file of one or several frames in bounded memory.
final class UnpackingSource: ByteSource {
  private let source: any ByteSource
  private let unpacker: any Unpacker
  private var input: ArraySlice<UInt8> = []
  private var hasBegun: Bool = false
  private var isAtEndOfFrame: Bool = true
  /// The unpacker may hold more output, even without further input.
  private var wasFull: Bool = false
  /// A checksum comes at the end of its frame, after the records were passed on.
  private var hasUncheckedOutput: Bool = false

  init(_ source: any ByteSource, _ unpacker: any Unpacker) {
    self.source = source
    self.unpacker = unpacker
  }

  func read() throws -> [UInt8] {
    let name: String = unpacker.compression.rawValue
    var output: [UInt8] = [UInt8](repeating: 0, count: FileLimits.pieceBytes)
    while true {
      try source.checkInterruption()
      if input.isEmpty, !wasFull {
        input = try source.read()[...]
        if input.isEmpty, !hasBegun {
          throw FileFault("The file is empty, so it is not \(name) data", isOfCompression: true)
        }
        hasBegun = true
        if input.isEmpty, isAtEndOfFrame { return [] }
        if input.isEmpty {
          throw FileFault("The \(name) data ends early", remedy: "the file is cut off", isOfCompression: true)
        }
      }
      let step = input.withUnsafeBytes { from in output.withUnsafeMutableBytes { unpacker.unpack(from, to: $0) } }
      guard let step else {
        if hasUncheckedOutput {
          throw FileFault(
            "The \(name) data is damaged", remedy: "items from this file may be wrong", isOfCompression: true)
        }
        throw FileFault(
          "The file is damaged or not \(name) data", remedy: "check InputCompressionType and the key prefix",
          isOfCompression: true)
      }
      input = input.dropFirst(step.read)
      (isAtEndOfFrame, wasFull) = (step.isAtEnd, step.written == output.count && !step.isAtEnd)
      hasUncheckedOutput = !step.isAtEnd && (hasUncheckedOutput || step.written > 0)
      guard step.written > 0 else { continue }
      output.removeLast(output.count - step.written)
      return output
    }
  }
}
