/// The operations of any workload, as one concrete type.
///
/// One of its members is there. They are optionals and no cases of an enum because those are changed where they lie,
/// while the content of a case is copied out and in again, arrays with it.
public struct WorkloadSource: OperationSource {
  private var keyValue: KeyValueSource?
  private var registers: RegisterSource?
  private var transfer: TransferSource?
  private var transactPut: TransactPutSource?
  private var risDay: RISDaySource?
  private var requests: RequestSource?

  init(_ source: KeyValueSource) { keyValue = source }

  init(_ source: RegisterSource) { registers = source }

  init(_ source: TransferSource) { transfer = source }

  init(_ source: TransactPutSource) { transactPut = source }

  init(_ source: RISDaySource) { risDay = source }

  init(_ source: RequestSource) { requests = source }

  public var kinds: [String] {
    if let keyValue { return keyValue.kinds }
    if let registers { return registers.kinds }
    if let transfer { return transfer.kinds }
    if let transactPut { return transactPut.kinds }
    if let requests { return requests.kinds }
    return risDay!.kinds
  }

  public mutating func next() -> LoadOperation {
    if keyValue != nil { return keyValue!.next() }
    if registers != nil { return registers!.next() }
    if transfer != nil { return transfer!.next() }
    if transactPut != nil { return transactPut!.next() }
    if requests != nil { return requests!.next() }
    return risDay!.next()
  }
}
