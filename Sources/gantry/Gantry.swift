internal import ArgumentParser
internal import Drills
internal import Glibc
internal import Load
internal import OS
internal import Settings
internal import System
internal import Telemetry

struct Gantry: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "gantry",
    abstract: "A DynamoDB-compatible cluster that runs on one machine or many.",
    discussion: """
      Start a cluster of three nodes with a radiology department's sample data, look at it, and stop it:
        gantry cluster up --topology local --detach
        gantry cluster status
        gantry cluster down

      Take the place of DynamoDB Local:
        gantry local -inMemory -sharedDb

      Load it:
        gantry load --workload ycsb-a --clients 64 --duration 10s

      Break it, and see what its clients notice:
        gantry drill leader-kill

      Mirror a table to PostgreSQL:
        gantry sink --endpoint http://127.0.0.1:8000 --table ris-patient-tracking --postgres URL --mapping ris
      """,
    version: Release.version,
    groupedSubcommands: [
      CommandGroup(
        name: "Cluster",
        subcommands: [
          ClusterCommand.self, NodeCommand.self, CoordinatorCommand.self, ProbeCommand.self, BackupCommand.self,
          DoctorCommand.self,
        ]),
      CommandGroup(
        name: "Testing",
        subcommands: [
          LocalCommand.self, ExploreCommand.self, RecordCommand.self, LoadCommand.self, DrillCommand.self,
          SimulateCommand.self, KeepCommand.self, MakeTablesCommand.self,
        ]),
      CommandGroup(
        name: "Data",
        subcommands: [SinkCommand.self, TriggerCommand.self, CopyCommand.self, ExplainCommand.self, TablesCommand.self]),
      CommandGroup(
        name: "Security",
        subcommands: [
          UsersCommand.self, PolicyCommand.self, CertificatesCommand.self, EncryptionCommand.self, AuditCommand.self,
        ]),
      CommandGroup(
        name: "Radiology",
        subcommands: [
          HL7Command.self, BoardCommand.self, DoubtsCommand.self, PricesCommand.self, DocumentsCommand.self,
          FilingCommand.self, ImagingCommand.self, FHIRCommand.self, RedisCommand.self, PatientCommand.self,
        ]),
    ])
}

/// Exit codes: 0 success, 1 failure, 2 wrong usage, 99 a missed expectation, 130 an interruption.
@main
enum Main {
  static func main() {
    Terminal.openStandardStreams()
    CoreDumps.forbid()
    UnpackedPrograms.addToSearchPath()
    let (root, arguments) = root(of: Array(ProgramArguments.all.dropFirst()))
    var command: any ParsableCommand
    do {
      command = try root.parseAsRoot(arguments)
    } catch {
      if root.exitCode(for: error) == .validationFailure,
        let message: String = UnknownCommand.message(for: Array(ProgramArguments.all.dropFirst()))
      {
        Terminal.note(message)
        exit(2)
      }
      exit(reportParsing(error, by: root))
    }
    do {
      if let command = command as? any AsyncParsableCommand { try run(command) } else { try command.run() }
    } catch {
      exit(report(error, of: type(of: command)))
    }
  }

  /// Commands that serve or supervise are synchronous, and wait for signals on the main thread themselves.
  private static func run(_ command: any AsyncParsableCommand) throws {
    nonisolated(unsafe) var command = command
    try Interruption.watch { try await command.run() }
  }

  /// The command that parses the arguments, and those that are left for it.
  ///
  /// `load` has options of its own, and the parser takes them for those of `load` also behind the name of a subcommand. So
  /// its subcommands parse what is theirs themselves: `--json` is another thing there.
  private static func root(of arguments: [String]) -> (any ParsableCommand.Type, [String]) {
    let subcommands: [(name: String, type: any ParsableCommand.Type)] = [
      ("check", LoadCheckCommand.self), ("compare", LoadCompareCommand.self), ("merge", LoadMergeCommand.self),
    ]
    for (name, type) in subcommands where arguments.starts(with: ["load", name]) {
      return (type, Array(arguments.dropFirst(2)))
    }
    return (Gantry.self, JavaArguments.translated(arguments))
  }

  /// Says what went wrong in one line and returns the exit code.
  private static func report(_ error: any Error, of command: any ParsableCommand.Type) -> Int32 {
    switch error {
    case let error as CommandError:
      Terminal.fail(error.message)
      return error.exitCode
    case let error as DrillError:
      Terminal.fail(error.description)
      return 1
    case let error as LoadError:
      Terminal.fail(error.description)
      return 1
    case let error as SettingsError:
      Terminal.fail(error.description)
      return error.isUnknownName ? 2 : 1
    case let code as ExitCode:
      return code.rawValue
    case let error as ValidationError:
      Terminal.note(misuse(error, of: command))
      return 2
    default:
      return reportParsing(error, by: Gantry.self)
    }
  }

  /// Wrong usage that a command finds itself, told as the parser tells what it finds.
  private static func misuse(_ error: ValidationError, of command: any ParsableCommand.Type) -> String {
    let usage = Gantry.usageString(for: command)
    let name = usage.split(separator: " ").prefix { word in !"[<-(".contains(word.first!) }.joined(separator: " ")
    return "Error: \(error.message)\nUsage: \(usage)\n  See '\(name) --help' for more information."
  }

  private static func reportParsing(_ error: any Error, by root: any ParsableCommand.Type) -> Int32 {
    let message = root.fullMessage(for: error)
    switch root.exitCode(for: error) {
    case .success:
      Terminal.print(message)
      return 0
    case .validationFailure:
      Terminal.note(message)
      return 2
    default:
      Terminal.fail("\(error)")
      return 1
    }
  }
}
