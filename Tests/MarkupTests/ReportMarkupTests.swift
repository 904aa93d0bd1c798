import Environment
import ServiceKit
import Testing

@testable import Markup

private func read(_ bytes: some Sequence<UInt8>) throws -> String {
  try ReportMarkup.text(of: Array(bytes)) { try FilterRunner(secondsMax: 60).run(ReportMarkup.unrtf, on: $0) }
}

@Suite struct HTMLTests {
  @Test(arguments: [
    ("<p>Gr&ouml;&szlig;e &ge;5&nbsp;mm &#150; ok</p><p>No <b>mass</b>.<br>End", "Größe ≥5 mm – ok\n\nNo mass.\nEnd"),
    ("<html><head><title>T</title><style>p{color:red}</style><script>x()</script></head><p>A</html>", "A"),
    ("<p>A <s>b </s><del>c </del><i hidden>d </i><i style='display: none'>e </i><ins>f</ins></p>", "A f"),
    ("<ol start=2><li>A<ul><li>B</ul><li><p>C</p></ol>", "2. A\n- B\n3. C"),
    ("<table><tr><th><th>Left<th>Right<tr><td>Cyst<td><td>4 mm</table>", "| Left | Right\n\nCyst | | 4 mm"),
    ("<table><tr><td><p>Impression:</p><td><p>Normal.</p></table>", "Impression: Normal."),
    ("<p>10<sup>3</sup>, 10<sup>-3</sup>, 2 cm<sup>3</sup>, 5<sup>th</sup></p>", "10^3, 10^-3, 2 cm3, 5th"),
    ("<p>Nodule <5 mm, a < b & c</p>", "Nodule <5 mm, a < b & c"),
    ("<b>Findings</b>\nNo mass\nEffusion", "Findings\nNo mass\nEffusion"),
    ("<html><body><p>A</p></body></html>\nSigned.", "A\n\nSigned."),
    ("<p><img src='file:///none' alt=''><span style='font-family:Symbol'>·</span> A</p>", "· A"),
  ])
  func theTextIsWhatABrowserShows(html: String, text: String) throws { #expect(try read(html.utf8) == text) }

  @Test func aDeclaredCharacterSetCounts() throws {
    #expect(try read(Array("<meta charset=windows-1251><p>".utf8) + [0xC4, 0xE0]) == "Да")
    #expect(throws: UnreadMarkup.characterSet) { try read(Array("<p>".utf8) + [0xC4, 0xE0]) }
  }

  @Test(arguments: [
    ("<p>See <img src=a.png></p>", UnreadMarkup.picture), ("<p><input type=checkbox checked>Mass</p>", .picture),
    ("<style>.old { display: none }</style><p class=old>Mass</p>", .styleSheet),
    ("<p>5 <font face='Symbol'>m</font>m</p>", .symbols), ("<p>A</p><!-- B", .broken), ("<p>A<script>B", .broken),
    ("<p>A <span title='B", .broken), ("<?xml version='1.0'?><ClinicalDocument>A</ClinicalDocument>", .broken),
    ("<html><p> </p></html>", .empty),
  ])
  func anUncertainTextIsNotRead(html: String, reason: UnreadMarkup) {
    #expect(throws: reason) { try read(html.utf8) }
  }
}

@Suite struct RTFTests {
  /// With a header of the form that WordPad writes.
  private func document(_ body: String) -> String {
    #"""
    {\rtf1\ansi\ansicpg1252\deff0\nouicompat\deflang1033{\fonttbl{\f0\fnil\fcharset0 Calibri;}{\f1\fnil\fcharset204 Arial;}
    {\f2\fnil\fcharset2 Symbol;}{\f3\fnil\fcharset2 Wingdings;}{\f4\fnil\fcharset128 MS Mincho;}{\f5\fcharset177 David;}
    {\f6\fcharset0 Segoe UI Symbol;}}
    {\colortbl ;\red255\green0\blue0;}{\*\generator Riched20 10.0.19041}\viewkind4\uc1
    \pard\sa200\sl276\slmult1\f0\fs22\lang9 \#(body)\par
    }
    """#
  }

  @Test(arguments: [
    (#"Gr\'f6\'dfe\par 5 \'b5m\line a<b & \{c\}\~\\"#, "Größe\n5 µm\na<b & {c} \\"),
    (#"\f1\'c4\'e0\plain  \'e4 {\f4\'8a\'cc} {\f5\'e1} {\f2\'b3 m} {\f6 m}"#, "Да ä 肝 ב ≥ μ m"),
    (#"\u8805?5mm {\uc0\u8804 4}{\uc2\u8805\'81\'863} \u-10179?\u-8704? Zoë"#, "≥5mm ≤4≥3 😀 Zoë"),
    (#"A {\v b }{\strike c }{\striked1 d }{\deleted e }\v\strike f\v0 g\strike0 {\revised h}"#, "A h"),
    (#"L4\_5, 10{\super 3}, ef\-fusion\tab left"#, "L4-5, 10^3, effusion left"),
    (#"{\pntext\f3\'a7\tab}{\*\pn\pnlvlblt{\pntxtb\'a7}}A\par{\listtext 2.\tab}B"#, "• A\n2. B"),
    (#"\trowd\cellx1\cellx2\cellx3\intbl Cyst\cell\cell 4 mm\cell\row\pard End"#, "Cyst | | 4 mm\n\nEnd"),
    (
      #"\trowd\intbl\cell\qc\'c4x\cell\u8805?5\cell\row\trowd\intbl\'d6l\cell\'e4\cell\cell\row"#, "| Äx | ≥5\n\nÖl | ä"
    ),
    (#"{\upr{?5}{\*\ud{\u8805?5}}}"#, "≥5"),
    (#"{\header Draft}{\field{\*\fldinst HYPERLINK "file:///none"}{\fldrslt Guide}}"#, "Draft\nGuide"),
  ])
  func theTextIsWhatAWordProcessorShows(body: String, text: String) throws {
    #expect(try read(document(body).utf8) == text)
  }

  /// Random letters, formats and groups, with the text that they show.
  private func phrase(_ random: inout some RandomNumberGenerator, depth: Int = 0) -> (rtf: String, text: String) {
    let pieces = [
      ("no", "no"), ("1.5", "1.5"), ("<", "<"), ("&", "&"), (#"\'e4"#, "ä"), (#"\u8805?"#, "≥"), (#"{\f1\'c4}"#, "Д"),
      (#"{\f2\'b3}"#, "≥"), (#"\_"#, "-"), (#"\\"#, "\\"), (#"{\v 7}"#, ""), (#"{\deleted \'e4}"#, ""), (#"\b "#, ""),
      (#"\ul "#, ""), (#"\qc "#, ""), (#"\cf1 "#, ""), (#"\highlight1 "#, ""), (#"\plain "#, ""), (#"\fs28 "#, ""),
    ]
    var (rtf, text) = ("", "")
    for _ in 0..<Int.random(in: 0...4, using: &random) {
      let isGroup = depth < 3 && Int.random(in: 0..<5, using: &random) == 0
      let piece = isGroup ? phrase(&random, depth: depth + 1) : pieces.randomElement(using: &random)!
      rtf += isGroup ? "{\(piece.0)}" : piece.0
      text += piece.1
    }
    return (rtf, text)
  }

  @Test func everyLetterStaysInItsWordAndCell() throws {
    func rows(_ lines: [String]) -> [[Substring]] {
      lines.map { Array($0.split(separator: " ").reversed().drop { $0 == "|" }.reversed()) }.filter { !$0.isEmpty }
    }
    var random = SeededRandom(seed: 1)
    for _ in 0..<500 {
      var (body, lines) = (#"A\par "#, ["A"])
      for _ in 0..<4 {
        let isRow = Bool.random(using: &random)
        let cells = (0..<(isRow ? 3 : 1)).map { _ in phrase(&random) }
        let content = cells.map { $0.rtf + (isRow ? #"\cell "# : #"\par "#) }.joined()
        body += isRow ? #"\trowd\pard\intbl \#(content)\row "# : #"\pard \#(content)"#
        lines.append(cells.map(\.text).joined(separator: " | "))
      }
      let text = try read(document(body).utf8)
      try #require(rows(text.split(separator: "\n").map(String.init)) == rows(lines), "\(body)")
    }
  }

  @Test func aDocumentNeedsNoFontTable() throws { #expect(try read(#"{\rtf1 \u196?rger}"#.utf8) == "Ärger") }

  @Test func eachDocumentHasItsOwnCodePage() throws {
    #expect(try read(#"{\rtf1\ansi\ansicpg1250 \'b3} {\rtf1\ansi\ansicpg1251 \'e4}"#.utf8) == "ł\n\nд")
  }

  @Test(arguments: [
    (#"{\pict\pngblip 00}"#, UnreadMarkup.picture), (#"{\shp{\*\shpinst{\shptxt Mass}}}"#, .picture),
    (#"{\field{\*\fldinst SYMBOL 179 \\f "Symbol"}{\fldrslt}}5"#, .picture), (#"{\footnote A}"#, .footnote),
    (#"{\f3\'fe} Mass"#, .symbols), (#"{\f3\u-3842?}"#, .symbols), (#"\'e4\'81"#, .characterSet), ("{A", .broken),
    ("A}B", .broken), (#"{\v A}"#, .empty), (String(repeating: "{", count: 1_000), .tooIntricate),
  ])
  func anUncertainTextIsNotRead(body: String, reason: UnreadMarkup) {
    #expect(throws: reason) { try read(document(body).utf8) }
  }
}
