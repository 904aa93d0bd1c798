package import Records

/// Where the chart differs from what a study's images say. Most studies have none.
package struct StudyIdentity: Codable, Equatable, Sendable {
  /// Nil if the images name this patient rightly, or the study is in no chart.
  package var patient: PresentPatient?
  /// The image sets that belong to the study, although they differ from its first instance.
  var accepted: [String] = []
  /// The image sets that may be somebody else's.
  var held: [String] = []
  /// Served files give it as the time of their modification.
  package var changedAtMs = 0
}
