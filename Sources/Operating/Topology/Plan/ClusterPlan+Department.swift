internal import Items
internal import Settings

extension ClusterPlan {
  /// - Parameter endpoints: `host:port` of the first region's coordinators.
  static func department(
    _ topology: Topology, _ state: ClusterState, _ folder: DataFolder, endpoints: [String]
  ) -> [Process] {
    topology.department.map { (process: DepartmentProcess) -> Process in
      let listen: String = process.role == .day ? "" : address(ports(state, process.name).listen)
      let admin: String = address(ports(state, process.name).admin)
      var keys: [(name: String, value: String)] = [("name", process.name), ("admin", admin)]
      if process.role == .day {
        keys += topology.department.filter { $0.role == .gateway }.map {
          ("gateway", address(ports(state, $0.name).listen))
        }
      } else {
        let urls: String = endpoints.map { "\(topology.scheme)://\($0)" }.joined(separator: ",")
        keys += [
          ("endpoint", urls), ("region", topology.regions[0].name), ("table", process.table), ("listen", listen),
        ]
      }
      if let files: CertificateFolder = topology.certificates(in: folder) {
        keys.append(
          process.role == .day ? ("authorities", files.bundlePath) : ("certificate", files.file(process.name)))
      }
      if let logins: String = process.logins { keys.append(("logins", logins)) }
      keys += [("logFormat", topology.logFormat.rawValue), ("logLevel", topology.logLevel.rawValue)]
      return Process(
        name: process.name, role: process.role, node: nil, listen: listen, admin: admin,
        dataDir: folder.folder(of: process.name),
        settings: keys.map { "\($0.name): \(JSONValue.text($0.value).compact)\n" }.joined())
    }
  }
}
