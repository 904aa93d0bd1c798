import Messages

/// Two accounts that a split separates, and a transfer between them.
struct Straddle {
  let accounts: [String]
  let transfer: BankTransfer

  /// The token's home is another shard, if there is one.
  init(_ split: ShardSplit, in table: SimulatedTable, name: String) {
    func firstName(where fits: (String) -> Bool) -> String {
      (0..<100_000).lazy.map { "\(name)-\($0)" }.first(where: fits) ?? name
    }
    accounts = split.children.map { child in firstName { split.hashes(of: child).contains(table.row($0).hash) } }
    let token = { (text: String) in ClientToken(text: Array(text.utf8), digest: 0) }
    let text = firstName { split.hashes == 0...UInt64.max || !split.hashes.contains(token($0).hash) }
    transfer = BankTransfer(parts: accounts.map { BankTransfer.Part(account: $0) }, token: token(text))
  }
}
