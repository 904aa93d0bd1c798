extension ReportVocabulary {
  /// As stems: "-ive" has lost its "e", and "-osis" its "is". The "o" ends the first half of "fronto-parietal".
  private static let medicalEndings = [
    "al", "ic", "ar", "ous", "ary", "ory", "oid", "iv", "ior", "ly", "os", "it", "omy", "oma", "pathy", "plasty", "um",
    "us", "ia", "form", "ity", "o",
  ]
  private static let medicalPrefixes = [
    "hyper", "hypo", "intra", "inter", "extra", "peri", "para", "sub", "supra", "infra", "retro", "multi", "non",
    "post",
    "trans", "micro", "macro", "poly", "hemi", "osteo", "fibro",
  ]

  /// Whether a word without a cue may belong to a description of images. The tables know it, or it looks medical.
  func isDescriptive(_ word: ReportWord) -> Bool {
    let stem = word.stem
    return !stem.allSatisfy(\.isLetter) || stem.count < 2 || stem.allSatisfy { $0 == "x" }
      || anatomy.knownStems.contains(stem) || terms.knownStems.contains(stem)
      || stem.count > 5
        && (Self.medicalEndings.contains(where: stem.hasSuffix) || Self.medicalPrefixes.contains(where: stem.hasPrefix))
  }
}
