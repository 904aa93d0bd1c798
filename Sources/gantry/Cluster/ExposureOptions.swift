internal import ArgumentParser
internal import Topology

/// The options of `cluster up` that open its API to other machines.
struct ExposureOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Serve the API on all addresses, as in a container. Needs TLS and authentication.", valueName: "0.0.0.0"))
  var listen: String?
  @Flag(help: "Allow --listen without them. Whoever reaches the port can read and change all data.")
  var insecureListen: Bool = false
  @Option(help: ArgumentHelp("A further name that clients call the API by; may be repeated.", valueName: "name"))
  var allowedHost: [String] = []

  var value: APIExposure { APIExposure(address: listen, isInsecure: insecureListen, hosts: allowedHost) }
}
