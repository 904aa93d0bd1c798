internal import DocumentKit
internal import ImageStore
internal import WebService

/// WADO-RS for the frames of one instance, and for pictures of them.
struct FrameCall {
  private static let thumbnailPixels = 256
  private static let viewportPixelsMax = 8_192

  private let target: DICOMwebTarget
  private let series: SeriesPlace
  private let instance: InstanceRow
  private let numbers: [Int]

  private var images: Images { target.images }

  init(_ target: DICOMwebTarget) async throws {
    let (series, instance) = try await Self.image(of: target)
    (self.target, self.series, self.instance) = (target, series, instance)
    numbers = try (target.call.parameters["frames"] ?? "1").split(separator: ",", omittingEmptySubsequences: false).map
    {
      guard let number = Int($0), number >= 1 else {
        throw WebError.invalid("Frames count from 1, with commas between them.")
      }
      guard number <= instance.value.frameCount else { throw ImageRefusal(.missing, "there is no such frame") }
      return number
    }
  }

  func frames() async throws -> WebAnswer {
    let (choice, isStored) = try choice()
    let layout = try await images.details(of: instance, in: series).layout()
    let syntax = isStored ? layout.syntax : TransferSyntax.uncompressed
    let type = choice.part.name == MediaType.octets ? MediaType.octets : TransferSyntax.frameType(syntax)
    func part(_ number: Int) async throws -> BodyPart {
      let frame = try await images.frame(number, of: instance, layout, in: series)
      return BodyPart(
        type, syntax: syntax, syntax == layout.syntax ? frame.bytes : try await images.codec.unpack(frame: frame))
    }
    guard choice.isMultipart else { return WebAnswer(try await part(numbers[0])) }
    return WebAnswer(partsOf: type) { write in for number in numbers { try await write(part(number)) } }
  }

  /// A look at a list of thumbnails must not restore a whole archive.
  func picture(isThumbnail: Bool) async throws -> WebAnswer {
    let types = MediaType.accepted(by: target.call).compactMap { ["image/jpeg", "image/png"].first(where: $0.covers) }
    guard let type = types.first else { throw WebError.notAcceptable("image/jpeg or image/png") }
    guard numbers.count == 1, !target.call.query.contains(where: { ["window", "annotation"].contains($0.name) }) else {
      throw WebError.invalid("A picture shows one frame, in its stored window and without annotations.")
    }
    let side = isThumbnail ? Self.thumbnailPixels : 0
    let (width, height) = try viewport() ?? (side, side)
    return try await images.extract(from: instance, in: series, restores: !isThumbnail) {
      WebAnswer(
        type: type, try await images.codec.render($0, frame: numbers[0], type: type, width: width, height: height))
    }
  }

  /// Any image stands for a series or a study.
  private static func image(of target: DICOMwebTarget) async throws -> (SeriesPlace, InstanceRow) {
    for (place, _) in try await target.allowedSeries() {
      if target.isInstance { return (place, try await target.instance(in: place)) }
      for try await row in target.images.index.instances(of: place, pageRows: 8) where row.value.frameCount > 0 {
        return (place, row)
      }
    }
    throw ImageRefusal(.missing, "none of these instances has pixels")
  }

  private func choice() throws -> (MediaType, isStored: Bool) {
    let type = TransferSyntax.frameType(instance.value.syntax)
    for choice in MediaType.accepted(by: target.call) where choice.isMultipart || numbers.count == 1 {
      let takesOctets = choice.part.covers(MediaType.octets)
      if takesOctets, [nil, TransferSyntax.uncompressed].contains(choice.syntax) { return (choice, false) }
      if takesOctets || choice.part.covers(type), [nil, "*", instance.value.syntax].contains(choice.syntax) {
        return (choice, true)
      }
    }
    throw WebError.notAcceptable("multipart/related of \(MediaType.octets), or of \(type) in \(instance.value.syntax)")
  }

  private func viewport() throws -> (Int, Int)? {
    guard let text = target.call.query.first(where: { $0.name == "viewport" })?.value else { return nil }
    let sides = text.split(separator: ",").map { Int($0) ?? 0 }
    guard sides.count == 2, sides.allSatisfy((1...Self.viewportPixelsMax).contains) else {
      throw WebError.invalid("viewport takes WIDTH,HEIGHT, each from 1 to \(Self.viewportPixelsMax).")
    }
    return (sides[0], sides[1])
  }
}
