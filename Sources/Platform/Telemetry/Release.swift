public enum Release {
  /// The only place that states Gantry's version. The packages read it from here, and CHANGELOG.md has a section for it.
  public static let version = "0.5.0"
  /// The release before this one. Their processes work together, and no older one does.
  public static let previous = "0.4.0"

  /// What to do about a process that is older than ``previous``.
  public static let upgradeAdvice =
    "to upgrade from a release before \(previous), stop the whole cluster and start it with this release, "
    + "or first upgrade it node by node to \(previous)"
}
