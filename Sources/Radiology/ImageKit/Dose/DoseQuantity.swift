internal import Items

/// What a dose report measures. The codes are those of PS3.16, annex D.
struct DoseQuantity {
  static let all = [
    Self(name: "DLP", attribute: "dlpMGyCm", code: "113838", totalCode: "113813", grayPower: -3, dimensions: 1),
    Self(name: "CTDIvol", attribute: "ctdiVolMGy", code: "113830", totalCode: nil, grayPower: -3, dimensions: 0),
    Self(name: "DAP", attribute: "dapGyCm2", code: "122130", totalCode: "113722", grayPower: 0, dimensions: 2),
    Self(name: "AGD", attribute: "agdMGy", code: "111631", totalCode: "111637", grayPower: -3, dimensions: 0),
  ]
  /// Far above any examination, in each of our units.
  private static let valueMax = Number(1_000_000)
  private static let prefixPowers: [Substring: Int] = ["": 0, "d": -1, "c": -2, "m": -3, "u": -6, "µ": -6, "μ": -6]

  struct Unusable: Error {
    let reason: String
  }

  let name: String
  let attribute: String
  let code: String
  /// Nil if the values of events cannot be added up.
  let totalCode: String?
  /// Our unit is 10^grayPower Gy · cm^dimensions.
  let grayPower: Int
  let dimensions: Int

  /// In our unit, without rounding. Nil if the content item is empty.
  func value(of item: DICOMSet) throws(Unusable) -> Number? {
    guard let measured = item.measuredValue, let digits = measured.label(0x0040_A30A) else { return nil }
    let unit = measured.items(0x0040_08EA).first?.codeValue ?? "(none)"
    guard let power = power(of: unit) else { throw Unusable(reason: "\(name) has an unknown unit: \(digits) \(unit)") }
    guard let number = measured.number(0x0040_A30A), let value = try? Number(parsing: Array("\(number)e\(power)".utf8)),
      !value.isNegative, value <= Self.valueMax
    else { throw Unusable(reason: "\(name) has an impossible value: \(digits) \(unit)") }
    return value
  }

  /// The power of ten that converts a unit to ours. Devices write `mGy.cm`, `mGycm` or `mGy*cm`.
  private func power(of unit: String) -> Int? {
    let parts = unit.filter { !".*·^ ".contains($0) }.split(separator: "Gy", omittingEmptySubsequences: false)
    guard parts.count == 2, let gray = Self.prefixPowers[parts[0]] else { return nil }
    if dimensions == 0 { return parts[1].isEmpty ? gray - grayPower : nil }
    let metres = dimensions == 1 ? "m" : "m2"
    guard parts[1].hasSuffix(metres), let length = Self.prefixPowers[parts[1].dropLast(metres.count)] else {
      return nil
    }
    return gray - grayPower + (length + 2) * dimensions
  }
}
