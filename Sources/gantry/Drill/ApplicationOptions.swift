internal import ArgumentParser
internal import Drills

/// The options of a drill around a command.
struct ApplicationOptions: ParsableArguments {
  @Option(help: ArgumentHelp("A line for the shell that creates tables and data first.", valueName: "line"))
  var before: String?
  @Option(help: ArgumentHelp("A line for the shell that checks invariants at the end.", valueName: "line"))
  var afterwards: String?
  @Option(
    help: ArgumentHelp(
      "A line for the shell that sends requests to the command, which is then a service. Each run must exit with 0.",
      valueName: "line"))
  var traffic: String?
  @Option(help: ArgumentHelp("A YAML file of findings that do not count, each with a reason.", valueName: "file"))
  var accept: String?
  @Option(help: ArgumentHelp("Do not judge this attribute. May be repeated.", valueName: "name"))
  var ignore: [String] = []
  @Option(
    help: ArgumentHelp(
      "Run so many copies of the command, and judge their leases. Each has its number in GANTRY_INSTANCE, and for "
        + "{instance} in its arguments. (default: as in the drill, or 1)", valueName: "n"))
  var instances: Int?
  @Option(help: ArgumentHelp("The table of the instances' leases, if their calls leave that open.", valueName: "name"))
  var leaseTable: String?
  @OptionGroup var listener: EndpointPortOption
  @Flag(help: "The command does not end by itself. The drill ends it.") var service = false
  @Flag(help: "Run the command once without faults, and report on its calls.") var observe: Bool = false
  @Flag(help: "Let findings name partition keys.") var showKeys: Bool = false
  @Flag(help: "Give each access key its own tables, as parallel tests need.") var separateAccessKeys: Bool = false

  var isGiven: Bool {
    before != nil || afterwards != nil || traffic != nil || accept != nil || observe || showKeys || separateAccessKeys
      || listener.port != nil || !ignore.isEmpty || service || instances != nil || leaseTable != nil
  }

  func validate() throws {
    guard before != "", afterwards != "", traffic != "" else {
      throw ValidationError("--before, --traffic and --afterwards take a line for the shell.")
    }
    if let instances, !(1...ApplicationPlan.instancesMax).contains(instances) {
      throw ValidationError("--instances takes a number from 1 to \(ApplicationPlan.instancesMax).")
    }
  }

  func apply(to plan: inout ApplicationPlan) throws {
    if let accept { try plan.accept(path: accept) }
    plan.before = before ?? plan.before
    plan.afterwards = afterwards ?? plan.afterwards
    if let traffic { (plan.traffic, plan.isService) = (traffic, true) }
    plan.instances = instances ?? plan.instances
    plan.leaseTable = leaseTable ?? plan.leaseTable
    plan.isService = plan.isService || service
    plan.ignored = ignore
    plan.port = listener.port ?? 0
    plan.showsKeys = showKeys
    plan.separatesAccessKeys = separateAccessKeys
  }
}
