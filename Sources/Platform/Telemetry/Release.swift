public enum Release {
  /// The only place that states Gantry's version. The packages read it from here, and CHANGELOG.md has a section for it.
  public static let version = "0.4.0"
}
