internal import Node
internal import System

/// The supervisor may not know the formats of a node's files, so it is given this function.
func readFounders(_ directory: String) throws -> [UInt32]? {
  try RecordedFounders.read(directory, on: RealDisk())
}
