/// A PDF of one line, which stands for a scanned form. The day runs in `gantry`, which has no PDF library.
enum SyntheticForm {
  /// - Parameter recordNumber: letters, digits and hyphens.
  static func pdf(for recordNumber: String) -> [UInt8] {
    let text = "BT /F 14 Tf 56 770 Td (The made-up patient \(recordNumber) consents to the examination.) Tj ET"
    let objects = [
      "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
      "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R /Resources << /Font << /F 5 0 R >> >> >>",
      "<< /Length \(text.count) >>\nstream\n\(text)\nendstream",
      "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>",
    ]
    var (body, index) = ("%PDF-1.4\n", "xref\n0 6\n0000000000 65535 f \n")
    for (place, object) in objects.enumerated() {
      index += "\(String(10_000_000_000 + body.count).dropFirst()) 00000 n \n"
      body += "\(place + 1) 0 obj\n\(object)\nendobj\n"
    }
    return Array("\(body)\(index)trailer\n<< /Size 6 /Root 1 0 R >>\nstartxref\n\(body.count)\n%%EOF\n".utf8)
  }
}
