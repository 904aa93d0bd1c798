/// What the free text in ContrastBolusAgent amounts to. Staff type it at the scanner.
package enum AgentWording {
  case blank
  /// "NONE", "w/o contrast".
  case denial
  /// Saline, water or air.
  case flush
  /// "YES", "IV contrast", "Iohexol not given".
  case vague
  case name

  private static let denials = words(
    "NO NONE NON NOT NIL NULL N NA 0 OFF FALSE WO WITHOUT NONCONTRAST NONCON NOCONTRAST UNENHANCED PLAIN NATIVE "
      + "NATIV OHNE KEIN KEINE KEINS NEIN SANS AUCUN SIN GEEN")
  private static let flushes = words("SALINE NACL NS SODIUM CHLORIDE KOCHSALZ WATER WASSER AIR")
  private static let generalities = words(
    "CONTRAST CONTRASTE KONTRAST KONTRASTMITTEL KM CM CE C AGENT MEDIUM MEDIA BOLUS IV ORAL YES Y JA TRUE ON WITH W "
      + "APPLIED APPLICABLE GIVEN USED ADMINISTERED ENHANCED UNKNOWN OTHER DEFAULT NORMAL FLUSH ML CC")
  private static let doubts = words("WWO REFUSED DECLINED ALLERGY ALLERGIC CANCELLED CANCELED")

  /// How the generic and trade names of contrast agents begin.
  private static let stems = words(
    "IOB IOD IOH IOM IOP IOT IOV IOX JOD GAD GD BARI DIATRIZ AMIDOTRIZ PERFLU FERUM OMNI VISI ISOVUE ULTRAVIST OPTI "
      + "IMERON XENETIX NIOPAM SOLUTRAST ACCUPAQUE OXILAN CONRAY HEXABRIX TELEBRIX GASTRO UROGRAFIN CYSTO LIPIODOL READI "
      + "DOTA CLARISCAN MAGNEVIST MULTIHANCE PROHANCE PRIMOVIST EOVIST ELUCIREM VUEWAY SONO LUMASON DEFINITY")

  package static func namesKnownAgent(_ text: String) -> Bool {
    words(text).contains { stems.contains(where: $0.hasPrefix) }
  }

  /// As in "Gastrografin & Omnipaque". "Omnipaque (iohexol)" and "Gd-DOTA" are one agent.
  static func listsAgents(_ text: String) -> Bool {
    text.uppercased().split(separator: #/[&+/\\;,]|\b(?:AND|UND|ET|WITH|PLUS)\b/#).count { namesKnownAgent(String($0)) }
      > 1
  }

  init(_ text: String?) {
    let all = Self.words(
      (text ?? "").uppercased().replacing("H2O", with: "WATER").replacing(#/NON.?IONIC/#, with: "AGENT"))
    let telling = all.filter { !Self.generalities.contains($0) && !$0.allSatisfy(\.isNumber) }
    if all.isEmpty {
      self = .blank
    } else if !telling.isEmpty, telling.allSatisfy(Self.flushes.contains) {
      self = all.contains("CONTRAST") ? .vague : .flush
    } else if telling.allSatisfy(Self.denials.contains) {
      // "No IV contrast" denies everything. "Oral, no IV" does not.
      self = Self.denials.contains(all[0]) ? .denial : .vague
    } else {
      self = telling.contains(where: (Self.denials + Self.doubts).contains) ? .vague : .name
    }
  }

  /// In capitals. "N/A" and "i.v." are one word, and "80ml" is two.
  package static func words(_ text: String) -> [String] {
    var words = [""]
    for character in text.uppercased() {
      let followsDigit = words[words.count - 1].last?.isNumber ?? false
      if character == "." || (character == "/" && !followsDigit) { continue }
      let isPart = character.isLetter || character.isNumber
      if !isPart || character.isNumber != followsDigit { words.append("") }
      if isPart { words[words.count - 1].append(character) }
    }
    return words.filter { !$0.isEmpty }
  }
}
