internal import Environment

/// A body part, drawn with ellipses. Later ones cover earlier ones.
struct SyntheticPhantom: Sendable {
  static let side = 128

  static let head = Self(
    part: "HEAD", ellipses: [(0, 0, 44, 56, 240), (0, 0, 40, 52, 130), (-8, -4, 5, 16, 105), (8, -4, 5, 16, 105)])
  static let chestSlice = Self(
    part: "CHEST",
    ellipses: [
      (0, 0, 60, 42, 125), (-27, 0, 21, 30, 25), (27, 0, 21, 30, 25), (6, -9, 17, 15, 155), (0, 26, 7, 7, 230),
    ])
  static let chest = Self(
    part: "CHEST",
    ellipses: [
      (0, 8, 56, 66, 150), (-25, 0, 18, 42, 45), (25, 0, 18, 42, 45), (9, 22, 21, 19, 185), (0, 0, 5, 70, 215),
    ])
  static let knee = Self(
    part: "KNEE",
    ellipses: [
      (0, 0, 42, 110, 80), (0, -50, 12, 40, 200), (0, -17, 23, 16, 200), (0, 14, 24, 11, 190), (0, 48, 12, 40, 190),
      (-32, -20, 5, 12, 210),
    ])
  static let liver = Self(
    part: "LIVER", ellipses: [(0, 4, 60, 54, 60), (-6, 0, 46, 32, 135), (14, 16, 12, 7, 10), (-20, -4, 4, 4, 20)])
  static let wrist = Self(
    part: "WRIST",
    ellipses: [
      (0, 0, 32, 120, 70), (-10, 52, 10, 42, 220), (13, 52, 6, 40, 210), (-12, 0, 7, 7, 200), (2, 0, 6, 8, 200),
      (15, 1, 6, 6, 200), (-17, -38, 4, 27, 210), (-5, -40, 4, 29, 210), (7, -40, 4, 29, 210), (18, -36, 4, 27, 210),
    ])

  /// DICOM's term.
  let part: String
  /// In pixels from the middle. Grey is at most 248, which leaves room for noise.
  let ellipses: [(x: Int, y: Int, halfWidth: Int, halfHeight: Int, grey: UInt8)]

  /// Row by row. Each further slice is a little smaller. The noise makes every image unique.
  func greys(slice: Int, seed: UInt64) -> [UInt8] {
    var (greys, random) = ([UInt8](repeating: 0, count: Self.side * Self.side), SeededRandom(seed: seed))
    let (middle, scale) = (Self.side / 2, 1 - 0.04 * Double(slice))
    for ellipse in ellipses {
      for row in 0..<Self.side {
        let height = Double(row - middle - ellipse.y) / Double(ellipse.halfHeight) / scale
        let reach = Int(max(0, 1 - height * height).squareRoot() * Double(ellipse.halfWidth) * scale)
        let centre = row * Self.side + middle + ellipse.x
        for place in centre - reach..<centre + reach { greys[place] = ellipse.grey + UInt8(random.next() >> 61) }
      }
    }
    return greys
  }
}
