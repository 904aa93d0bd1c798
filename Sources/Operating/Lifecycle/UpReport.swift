internal import Admin
internal import Client
internal import Items
internal import OS
internal import SampleData
internal import Topology

/// What `gantry cluster up` prints at its end.
public struct UpReport: Sendable {
  let description: ClusterDescription
  let topology: Topology
  public let isAlreadyUp: Bool
  let states: [(name: String, state: ProcessState)]

  init(
    _ description: ClusterDescription, _ topology: Topology, isAlreadyUp: Bool,
    states: [(name: String, state: ProcessState)] = []
  ) {
    self.description = description
    self.topology = topology
    self.isAlreadyUp = isAlreadyUp
    self.states = states
  }

  /// `cluster.json`, and whether the cluster was up before.
  public var json: String {
    guard case .object(var members) = description.json else { fatalError("A description is an object.") }
    members.append(.init(name: Array("alreadyUp".utf8), value: .bool(isAlreadyUp)))
    return JSONValue.object(members).indented
  }

  /// Of the first coordinator.
  package var port: Int? { description.regions.first?.api?.port }

  /// What a sink mirrors, and where to.
  public struct Mirror: Sendable {
    public var table: String
    public var url: String
    /// The process.
    public var sink: String
    /// Nil without read replicas.
    public var readURL: String?
  }

  /// Nil without a sink.
  public var mirror: Mirror? {
    let process = description.processes.first { $0.role == .sink }
    guard let process, let url = process.postgres, let sink = topology.sink else { return nil }
    let own = description.regions.first?.failover
    // Without it psql takes the first server, which may have become the standby.
    let choice = sink.postgres == nil && topology.postgres?.standby != nil ? "&target_session_attrs=read-write" : ""
    return Mirror(
      table: sink.table, url: url + choice, sink: process.name, readURL: own?.writeURL == url ? own?.readURL : nil)
  }

  /// - Parameters:
  ///   - command: how this program was called.
  ///   - dataFlag: ` --data DIR` where the folder is not the default, else empty.
  ///   - staysInForeground: whether Ctrl-C stops the cluster.
  public func text(command: String, dataFlag: String, staysInForeground: Bool) -> String {
    guard let region = description.regions.first else { fatalError("A cluster has a region.") }
    let nodes = region.processes.filter { $0.role == .node }
    let state = !isAlreadyUp ? "is up" : isServing ? "is already up" : "was started, but does not serve"
    var text = headlines(command: command, dataFlag: dataFlag)
    text += "Gantry \(state): \(Self.summary(of: region))\n"
    for other in description.regions.dropFirst() { text += "  and \(Self.summary(of: other))\n" }
    if let quorum = description.quorum {
      text += "  and the quorum of strong tables: \(quorum.nodes.map(\.name).joined(separator: ", "))\n"
    }
    if description.regions.count > 1 {
      text += "Each endpoint serves every region: a request goes to the region that it is signed for.\n"
    }
    if let page: String = description.servedPage { text += "The operator's page: \(page)\n" }
    if let postgres = region.failover {
      text += "PostgreSQL, for writing:    \(ShellWord.quoted(postgres.writeURL))\n"
      text += "PostgreSQL, read replicas:  \(ShellWord.quoted(postgres.readURL))\n"
    }
    text += deviations(command: "\(command) cluster", dataFlag: dataFlag)
    text += signedClientLines(region) ?? clientLines(region)
    if let node = nodes.first {
      text += tryLines(node: node.name, command: command, dataFlag: dataFlag)
    }
    let stop = "\(command) cluster down\(dataFlag)"
    let isHere = staysInForeground && !isAlreadyUp
    text += "\nTo stop:  \(isHere ? "Ctrl-C, or " : "")\(stop)      (--wipe also deletes its data)\n"
    return text
  }

  /// Whether each region has a running coordinator, and enough running nodes for a majority of a shard's replicas.
  public var isServing: Bool {
    description.regions.allSatisfy { region in
      let planned = topology.regions.first { $0.name == region.name }?.replication ?? 1
      let copies = region.copies(planned: planned)
      return region.processes.contains { $0.role == .coordinator && runs($0) }
        && region.nodes.count(where: runs) > min(copies, region.nodes.count) / 2
    }
  }

  /// Whether all that the mirror needs is running, so that waiting for it makes sense.
  public var canMirror: Bool {
    isServing && description.processes.filter { $0.role == .sink || $0.role == .postgres }.allSatisfy(runs)
      && [.patroni, .etcd].allSatisfy { role in description.processes.count { $0.role == role && !runs($0) } < 2 }
  }

  private func runs(_ process: DescribedProcess) -> Bool {
    !states.contains { $0.name == process.name && $0.state != .up }
  }

  /// What a cluster that was up before is not like after a start, and the way back.
  private func deviations(command: String, dataFlag: String) -> String {
    var text = ""
    for (name, state) in states {
      switch state {
      case .up: break
      case .down: text += "\(name) is down; start it with: \(command) start \(name)\(dataFlag)\n"
      case .paused: text += "\(name) is paused; resume it with: \(command) resume \(name)\(dataFlag)\n"
      }
    }
    let faults = description.faults
    if !faults.areLinksWhole {
      text += "Some links have faults (\(faults.text)); heal them with: \(command) heal\(dataFlag)\n"
    }
    for disk in faults.disks {
      text += "\(disk.text); restore it with: \(command) disk \(disk.name) --whole\(dataFlag)\n"
    }
    for clock in faults.clocks {
      text += "\(clock.name)'s clock is off; set it with: \(command) clock \(clock.name) --offset-ms 0\(dataFlag)\n"
    }
    return text
  }

  private static func summary(of region: ClusterDescription.Region) -> String {
    let nodes = region.processes.filter { $0.role == .node }
    let coordinators = region.processes.filter { $0.role == .coordinator }
    let counts = count(nodes.count, "node") + ", " + count(coordinators.count, "coordinator")
    let endpoints = coordinators.compactMap { $0.apiEndpoint?.description }.joined(separator: " and ")
    return "\(endpoints)  (region \(region.name), \(counts))"
  }

  /// The file that clients must trust, quoted for a shell. Nil without TLS, and with the user's own certificate.
  private var bundle: String? {
    topology.apiCertificate == nil
      ? description.processes.first?.certificates.map { ShellWord.quoted($0.bundlePath) } : nil
  }

  private static func count(_ number: Int, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }

  /// Nil without authentication.
  private func signedClientLines(_ region: ClusterDescription.Region) -> String? {
    guard let file: String = region.api?.keyFile.map(ShellWord.quoted) else { return nil }
    return """

      Every request must be signed. To work as the administrator (more users: gantry users --help):
        export AWS_ENDPOINT_URL=\(region.endpoint) AWS_DEFAULT_REGION=\(region.name)\
      \(bundle.map { " AWS_CA_BUNDLE=\($0)" } ?? "")
        export GANTRY_KEY_FILE=\(file)
        export AWS_SHARED_CREDENTIALS_FILE="$GANTRY_KEY_FILE"
        unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN AWS_PROFILE AWS_DEFAULT_PROFILE

      """
  }

  private func clientLines(_ region: ClusterDescription.Region) -> String {
    """

    For AWS clients (any credentials will do):
      export AWS_ENDPOINT_URL=\(region.endpoint) AWS_DEFAULT_REGION=\(region.name)\(bundle.map { " AWS_CA_BUNDLE=\($0)" } ?? "")
      export AWS_ACCESS_KEY_ID=local AWS_SECRET_ACCESS_KEY=local
    Without an AWS client:  curl -s \(region.endpoint) \(bundle.map { "--cacert \($0) " } ?? "")\
    -H 'X-Amz-Target: DynamoDB_20120810.ListTables' \
    -H 'Content-Type: application/x-amz-json-1.0' -d '{}'

    """
  }

  /// What to try with tables of one's own.
  private func tableLines(status: String) -> String {
    guard let table = topology.tables.first else { return "\nTo look at it:  \(status)\n" }
    return "\nTo look at it:\n  \(status)\n  aws dynamodb scan --table-name \(table.name) --max-items 5\n"
      + (mirror.map { "  psql \(ShellWord.quoted($0.url))\n" } ?? "")
  }

  private func tryLines(node: String, command: String, dataFlag: String) -> String {
    let status = "\(command) cluster status\(dataFlag)"
    let mirror = mirror.map { mirror in
      """
        4. The same patients in PostgreSQL, mirrored change by change:  psql \(ShellWord.quoted(mirror.url))

      """ + (hasHeadlines ? "     Reports from it:  \(command) cluster up --show-mirror\(dataFlag)\n" : "")
    }
    guard let data = topology.sampleData else { return tableLines(status: status) }
    let patient = SampleData.patientID(1)
    return """

      \(mirror == nil ? "Three" : "Four") things to try:
        1. One patient's timeline:
           aws dynamodb query --table-name \(data.table) --key-condition-expression 'PK = :p' \
      --expression-attribute-values '{":p":{"S":"PATIENT#\(patient)"}}'
        2. Every shard, its leader and replicas:  \(status)
        3. A node dies, the data stays:  \(command) cluster kill \(node)\(dataFlag)      (then 1. and 2. again, then: \
      \(command) cluster start \(node)\(dataFlag))

      """ + (mirror ?? "")
  }
}
