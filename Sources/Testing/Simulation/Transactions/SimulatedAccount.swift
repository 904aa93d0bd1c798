import Expressions
import Items
import Messages

/// An item that lists the numbers of the transfers that were booked on it. Its last state shows their order.
enum SimulatedAccount {
  /// - Parameter expecting: how many bookings the account must have.
  static func book(
    _ number: Int, on name: String, in table: SimulatedTable, expecting: Int? = nil, bodyBytes: Int = 1
  ) -> ItemWrite {
    let text: String = "SET bookings = list_append(if_not_exists(bookings, :none), :new), body = :body ADD v :one"
    let values: AttributeMap = AttributeMap([
      .init(name: Array(":body".utf8), value: .binary([UInt8](repeating: 0, count: bodyBytes))),
      .init(name: Array(":new".utf8), value: .list([.number(Number(number))])),
      .init(name: Array(":none".utf8), value: .list([])),
      .init(name: Array(":one".utf8), value: .number(Number(1))),
    ])
    guard var context = try? ExpressionContext(names: nil, values: values),
      let update = try? UpdateExpression.parse(Array(text.utf8), context: &context)
    else { fatalError("The update of an account is refused.") }
    return ItemWrite(
      key: table.row(name), action: .update(update, key: SimulatedTable.keyItem(name)),
      condition: expecting.map { $0 == 0 ? SimulatedTable.isAbsent : SimulatedTable.holds($0) },
      returns: .onConditionFailure)
  }

  /// Oldest first. Anything unreadable shows as -1, which is no transfer's number.
  static func bookings(of item: EncodedItem?) -> [Int] {
    guard let item else { return [] }
    guard case .list(let list)? = try? item.value(named: Array("bookings".utf8)) else { return [-1] }
    return list.map { value in
      guard case .number(let number) = value else { return -1 }
      return number.integer ?? -1
    }
  }
}

/// What a client asks for: one booking on each of some accounts.
struct BankTransfer {
  struct Part {
    var account: String
    /// False for a condition check.
    var writes: Bool = true
    /// How many bookings the account must have.
    var expected: Int?
  }

  var parts: [Part]
  var token: ClientToken?
  var bodyBytes: Int = 1

  var written: [String] { parts.filter(\.writes).map(\.account) }

  /// Repeats of a token keep its digest but book their own numbers. So the accounts show which request was applied.
  func actions(number: Int, in table: SimulatedTable) -> [TransactionAction] {
    parts.map { part in
      let write: ItemWrite = SimulatedAccount.book(
        number, on: part.account, in: table, expecting: part.expected, bodyBytes: bodyBytes)
      return part.writes ? TransactionAction(write) : TransactionAction(checking: write)
    }
  }
}
