/// The workload files of `Cluster/workloads`, so that their names work wherever the binary is; a test keeps them equal.
enum BuiltInWorkloads {
  static let names = [
    "get", "orders", "put", "registers", "ris-day", "transact-put", "transfer", "ycsb-a", "ycsb-b", "ycsb-c", "ycsb-d",
    "ycsb-e", "ycsb-f",
  ]

  /// The file's text; nil for a name that is not built in.
  static func text(_ name: String) -> String? {
    switch name {
    case "get": get
    case "orders": orders
    case "put": put
    case "registers": registers
    case "ris-day": risDay
    case "transact-put": transactPut
    case "transfer": transfer
    case "ycsb-a": ycsbA
    case "ycsb-b": ycsbB
    case "ycsb-c": ycsbC
    case "ycsb-d": ycsbD
    case "ycsb-e": ycsbE
    case "ycsb-f": ycsbF
    default: nil
    }
  }

  private static let get = """
    # Strong reads of items of one 512-byte value, keys at random; --set records=4 makes them hot. For comparing systems.
    kind: key-value
    table: values
    records: 100000
    fields: 1
    fieldBytes: 512
    distribution: uniform
    mix: {read: 1}
    consistentRead: true

    """

  private static let orders = """
    # Orders of a shop: an example of items of your own shape, to be copied and changed. gantry load --print-config tells every
    # key.
    kind: key-value
    table: shop-orders
    records: 1000
    distribution: zipfian
    mix: {read: 0.6, update: 0.3, insert: 0.1}
    # The partition key, then the sort key: ten orders of each customer.
    key: [PK, SK]
    attributes:
      - {name: PK, pattern: "CUSTOMER#{number/10:6}"}
      - {name: SK, pattern: "ORDER#{number%10:2}"}
      - {name: status, choices: [OPEN, PAID, SENT]}
      # Changes together with the status.
      - {name: board, pattern: "STATUS#{status}"}
      - {name: amount, type: N, range: 5.00..250.00}
      - {name: orderedAt, time: -30d..now}
      # Seconds since 1970, as time to live takes them.
      - {name: expiresAt, type: N, time: 30d..60d}
      - name: lines
        type: L
        count: 1..5
        attributes:
          - {name: sku, pattern: "SKU-{digits:6}"}
          - {name: quantity, type: N, range: 1..9}
      # Three of ten orders have one.
      - {name: note, length: 10..80, share: 0.3}

    """

  private static let put = """
    # Items of one 512-byte value, put whole, keys at random; --set records=4 makes them hot. For comparing systems.
    kind: key-value
    table: values
    records: 1000000
    fields: 1
    fieldBytes: 512
    distribution: uniform
    mix: {put: 1}
    # No preload is needed: a put creates a missing item.
    preload: false

    """

  private static let registers = """
    # Puts, conditional puts, additions, deletions and strong reads of few keys, for histories that a checker judges. The
    # keys are deleted before the operations begin, as a history begins with nothing.
    kind: registers
    table: registers
    keys: 6

    """

  private static let risDay = """
    # The days of a medium radiology department, on the table of the local topology: patients are admitted, examinations
    # ordered, scheduled, performed, reported and billed, and meanwhile their whereabouts recorded and everything looked up.
    kind: ris-day
    table: ris-patient-tracking
    # Each patient visits once a day. Patients and their history are loaded first.
    patients: 500
    # Average per day: 50,000 in a year of 250 days.
    studies: 200
    # Per thirty days. Writes that the studies do not need record patient locations.
    readsPerMonth: 20000000
    writesPerMonth: 2000000
    # At the natural rate (--rate natural) a day lasts 24 hours divided by this: 24 minutes.
    compression: 60
    # Worklists by status (GSI1) and by modality and time (GSI2). They need the table's two indexes.
    worklists: false

    """

  private static let transactPut: String = """
    # Transactions of puts of 512-byte values, for measuring their cost beside the workload put.
    kind: transact-put
    puts: 4
    # false: each put goes to a random partition.
    onePartition: false
    tokens: true

    """

  private static let transfer: String = """
    # Transactions move amounts between the accounts of a group, and audits check the group's total. The accounts are reset
    # before the operations begin. A checker can judge the history.
    kind: transfer
    groups: 50
    groupSize: 4
    audits: 0.3

    """

  private static let ycsbA = """
    # YCSB A, update heavy: a session store that records what users just did.
    kind: key-value
    records: 1000
    distribution: zipfian
    mix: {read: 0.5, update: 0.5}

    """

  private static let ycsbB = """
    # YCSB B, read mostly: tags are read, and now and then one is added.
    kind: key-value
    records: 1000
    distribution: zipfian
    mix: {read: 0.95, update: 0.05}

    """

  private static let ycsbC = """
    # YCSB C, read only: a cache of profiles that are made elsewhere.
    kind: key-value
    records: 1000
    distribution: zipfian
    mix: {read: 1}

    """

  private static let ycsbD = """
    # YCSB D, read latest: people read the newest messages. Each load thread reads the initial records and its own
    # inserts.
    kind: key-value
    records: 1000
    distribution: latest
    mix: {read: 0.95, insert: 0.05}

    """

  private static let ycsbE = """
    # YCSB E, short ranges. As in YCSB's binding for DynamoDB, a scan is a GetItem of its first key and a Scan after it: the
    # items that follow are those of the service's own order, since keys are hashed.
    kind: key-value
    records: 1000
    distribution: zipfian
    mix: {scan: 0.95, insert: 0.05}
    scanLengthMax: 100

    """

  private static let ycsbF = """
    # YCSB F, read-modify-write: an item is read, then one of its fields is updated.
    kind: key-value
    records: 1000
    distribution: zipfian
    mix: {read: 0.5, readModifyWrite: 0.5}

    """
}
