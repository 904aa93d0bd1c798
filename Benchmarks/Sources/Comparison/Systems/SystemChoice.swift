/// A system to compare, and where its program is.
public enum SystemChoice: Sendable {
  case gantry
  case tunedGantry
  case pipelinedGantry
  case etcd(executable: String)
  case zooKeeper(classPath: String)
  case nats(executable: String)
  case mongoDB(executable: String)
  case moto(executable: String, version: String)

  /// - Parameter folder: holds its data; the caller removes it.
  func start(gantry: String, keys: Int, folder: String, _ interruption: Interruption) throws -> any MeasuredSystem {
    switch self {
    case .gantry: try GantryCluster(executable: gantry, folder: folder)
    case .tunedGantry: try GantryCluster(executable: gantry, folder: folder, name: "Gantry, tuned", isTuned: true)
    case .pipelinedGantry: try PipelinedGantry(executable: gantry, folder: folder)
    case .etcd(let executable): try EtcdCluster(executable: executable, folder: folder, interruption)
    case .zooKeeper(let classPath): try ZooKeeperCluster(classPath: classPath, keys: keys, folder: folder, interruption)
    case .nats(let executable): try NATSCluster(executable: executable, folder: folder, interruption)
    case .mongoDB(let executable): try MongoCluster(executable: executable, keys: keys, folder: folder, interruption)
    case .moto(let executable, let version):
      try MotoServer(executable: executable, version: version, folder: folder, interruption)
    }
  }
}
