internal import Bytes
internal import Glibc
internal import OS
internal import Records

/// One wrong digit of a record number names another patient. So an erasure needs a second identifier, or a person's yes.
struct ErasureConsent {
  /// What `--born` says.
  let born: String?
  /// Whether the patient was named in a way that no slip of the hand leads to another one.
  let isUnmistakable: Bool
  let isDryRun: Bool

  func require(for erasure: PatientErasure) async throws {
    guard let identity = try await PatientIdentity(of: erasure) else { return }
    if let born {
      guard born != identity.born else { return }
      throw CommandError("nothing was changed: this patient has another date of birth. Check the number and --born")
    }
    guard !isDryRun else { return }
    if isatty(STDIN_FILENO) == 1, isatty(STDERR_FILENO) == 1 { return try ask(identity) }
    guard isUnmistakable else {
      throw CommandError(
        "nothing was changed: without a terminal, confirm the patient with --born YYYY-MM-DD. If the chart has no date "
          + "of birth, give --born \(PatientIdentity.unknownDay)", exitCode: 2)
    }
  }

  private func ask(_ identity: PatientIdentity) throws {
    Terminal.note("This erases \(identity.name.printable), born \(identity.born.printable). It cannot be undone.")
    Terminal.note("To go on, type yes:")
    guard readLine()?.lowercased() == "yes" else { throw CommandError("nothing was changed") }
  }
}
