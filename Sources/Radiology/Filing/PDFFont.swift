internal import CHaru
internal import OS

/// A TrueType font, of which one PDF embeds the glyphs that it uses. It mends two faults of libharu 2.3.
final class PDFFont {
  /// libharu neither joins nor reorders letters, so it would misspell the scripts from Hebrew to Burmese. The marks
  /// of direction are left out with them.
  private static let unshaped: [ClosedRange<UInt32>] = [
    0x0590...0x109F, 0x202A...0x202E, 0x2066...0x2069, 0xFB1D...0xFDFF, 0xFE70...0xFEFC,
  ]

  let handle: HPDF_Font
  private let file: [UInt8]
  private let attributes: HPDF_FontAttr_Rec
  private var widths: [Unicode.Scalar: Float] = [:]

  init(path: String, file: [UInt8], in document: HPDF_Doc) throws {
    HPDF_UseUTFEncodings(document)
    guard let name = HPDF_LoadTTFontFromFile(document, path, 1), let font = HPDF_GetFont(document, name, "UTF-8") else {
      throw CommandError("\(path) is no TrueType font that may be embedded; name another one as 'font'")
    }
    (handle, self.file) = (font, file)
    attributes = font.pointee.attr.load(as: HPDF_FontAttr_Rec.self)
  }

  func canShow(_ scalar: Unicode.Scalar) -> Bool {
    if widths[scalar] != nil { return true }
    return scalar.value < 0xFFFF && ![.control, .privateUse].contains(scalar.properties.generalCategory)
      && !Self.unshaped.contains { $0.contains(scalar.value) }
      && HPDF_TTFontDef_GetGlyphid(attributes.fontdef, UInt16(scalar.value)) != 0
  }

  /// At size 1. All text must be measured, since that marks its glyphs as used.
  func width(of text: some StringProtocol) -> Float {
    text.unicodeScalars.reduce(0) { sum, scalar in
      let width = widths[scalar] ?? Float(HPDF_TTFontDef_GetCharWidth(attributes.fontdef, UInt16(scalar.value))) / 1_000
      widths[scalar] = width
      return sum + width
    }
  }

  /// Call it after the last text.
  func complete() {
    embedComponents()
    replaceCharacterMap()
  }

  /// libharu embeds the components of a glyph, but not theirs: Ά would lose its letter, and ễ its accents.
  ///
  /// Source: the composite glyphs of OpenType's table `glyf`.
  private func embedComponents() {
    let font = attributes.fontdef.pointee.attr.load(as: HPDF_TTFontDefAttr_Rec.self)
    let (table, unit) = (font.glyph_tbl, font.header.index_to_loc_format == 0 ? 2 : 1)
    func word(_ at: Int) -> Int { at + 1 < file.count ? Int(file[at]) << 8 | Int(file[at + 1]) : 0 }
    var open = (0..<Int(font.num_glyphs)).filter { table.flgs[$0] != 0 }
    while let glyph = open.popLast() {
      let start = Int(table.base_offset) + unit * Int(table.offsets[glyph])
      var (at, hasMore) = (start + 10, table.offsets[glyph + 1] > table.offsets[glyph] && word(start) >= 0x8000)
      while hasMore {
        let (flags, component) = (word(at), word(at + 2))
        if component < font.num_glyphs, table.flgs[component] == 0 {
          table.flgs[component] = 1
          open.append(component)
        }
        // These flags announce long offsets, a scale, two scales, and a matrix.
        at += [(0x01, 2), (0x08, 2), (0x40, 4), (0x80, 8)].filter { flags & $0.0 != 0 }.map(\.1).reduce(6, +)
        hasMore = flags & 0x20 != 0
      }
    }
  }

  /// Readers search and copy text by this map. libharu's has an operator that is not allowed there.
  private func replaceCharacterMap() {
    guard let stream = attributes.cmap_stream?.pointee.stream else { return }
    let ranges = Set(widths.keys.map { $0.value >> 8 }).sorted().map { block in
      let high = String(0x100 + block, radix: 16).dropFirst()
      return "1 beginbfrange <\(high)00> <\(high)ff> <\(high)00> endbfrange\n"
    }
    HPDF_MemStream_FreeData(stream)
    HPDF_Stream_WriteStr(
      stream,
      """
      /CIDInit /ProcSet findresource begin 12 dict begin begincmap
      /CIDSystemInfo << /Registry (Adobe) /Ordering (UCS) /Supplement 0 >> def
      /CMapName /Adobe-Identity-UCS def /CMapType 2 def
      1 begincodespacerange <0000> <ffff> endcodespacerange
      \(ranges.joined())endcmap CMapName currentdict /CMap defineresource pop end end

      """)
  }
}
