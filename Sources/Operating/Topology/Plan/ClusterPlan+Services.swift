internal import ServiceKit
internal import Settings

extension ClusterPlan {
  /// - Parameter endpoints: `host:port` of the first region's coordinators.
  static func service(
    _ entry: TopologyService, _ topology: Topology, _ state: ClusterState, _ folder: DataFolder, endpoints: [String],
    mirror: String?
  ) -> Process {
    let own = ports(state, entry.name)
    var process = Process(
      name: entry.name, role: .service(entry.kind), listen: entry.ports.isEmpty ? "" : address(own.listen),
      admin: address(own.admin), dataDir: folder.folder(of: entry.name))
    var place = ServicePlace(
      endpoint: endpoints.map { "\(topology.scheme)://\($0)" }.joined(separator: ","),
      region: topology.regions[0].name, folder: folder.dataPath(of: entry.name))
    for key in entry.kind.ports { place.addresses[key] = address(own.more[key] ?? own.listen) }
    for peer in topology.services where !peer.ports.isEmpty {
      place.peers[peer.kind.role] = address(ports(state, peer.name).listen)
    }
    for peer in topology.services { place.peerFolders[peer.kind.role] = folder.dataPath(of: peer.name) }
    (place.postgres, place.encryption) = (mirror, topology.encryption ?? folder.nodesMasterKey)
    // A mirror elsewhere may be meant to get only what its mapping lets through.
    if entry.kind.needsPostgres { place.postgres = ownPostgresURL(topology, state, folder) ?? mirror }
    place.archive = topology.archive(of: place.region, in: folder)
    place.archive?.encryption = nil
    place.certificate = topology.certificates(in: folder)?.file(entry.name)
    place.authorities = topology.certificates(in: folder)?.bundlePath
    place.keyFile = topology.keyFile(of: process, in: folder)
    var settings: [ServiceSetting] = [.init("name", entry.name), .init("admin", process.admin)]
    settings += entry.service.settings(at: place)
    settings += [.init("logFormat", topology.logFormat.rawValue), .init("logLevel", topology.logLevel.rawValue)]
    // A foreign server, such as Redis, asks every caller for its password.
    let servesClients = !entry.kind.ports.isEmpty && !entry.kind.runsServer
    process.settings = settings.map(\.line).joined() + (servesClients ? topology.localUsers.yaml : "")
    process.details = entry.service.details(at: place)
    return process
  }
}
