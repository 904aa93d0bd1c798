/// Bounds on what messages make of the table.
enum RecordLimits {
  /// A move is a put and a delete.
  static let movedItemsMax: Int = 25
  /// A condition has 4 KB at most.
  static let guardedAttributesMax: Int = 100
  static let sortKeyBytesMax: Int = 1_024
  static let identifiersMax: Int = 20
  static let identifierLengthMax: Int = 200
  static let otherNamesMax = 20
  static let titleLengthMax = 200
  static let mergesInARowMax: Int = 32
  /// The patients whose orders one study is compared with.
  static let candidatesMax = 8
  static let listedSeriesMax = 200
  /// The labels of one study that may find its order.
  static let matchedLabelsMax = 4
  /// The entries that the series of one study have on the review list at once.
  static let doubtedLabelsMax = 10
  /// The orders that one study serves. Each adds about five items to its transaction.
  static let studyOrdersMax = 10
  /// A study's date contradicts an order if it is further than this from the order's times.
  static let studyDateGapMsMax = 30 * 86_400_000
  static let studyAttemptsMax = 10
  /// The entries of the indexes that one query of a scanner may read.
  static let worklistOrdersMax = 50_000
  /// Each takes four items of the step's transaction.
  static let ordersOfStepMax = 16
  static let openStepsMax = 20
  /// A step that begins so long after its order was completed is another examination.
  static let furtherStepDelayMsMax = 86_400_000
  static let warningsMax: Int = 10
  /// The open doubts that an order or a profile lists. Further ones of a listed kind are only on the list of all.
  static let linkedDoubtsMax = 100
  /// In hexadecimal digits. People type these ids.
  static let doubtIDLength = 12
  /// The open orders that a new allergy marks one by one. If there are more, it marks their patient.
  static let markedOrdersMax = 10
  /// An item has 400 KB at most.
  static let keptBytesMax: Int = 380_000
  static let reportBytesMax: Int = 300_000
  /// Of the allergies or the diagnoses in one item. A merge may double it, and a profile has both lists.
  static let clinicalListBytesMax = 64_000
  /// Of the allergies from FHIR clients. They count towards the list, and leave half of it to HL7's senders.
  static let clientAllergiesBytesMax = clinicalListBytesMax / 2
  /// For one such list in one message.
  static let clinicalStatementsMax = 300
  static let clinicalTextLengthMax = 1_000
  static let reportVersionsMax: Int = 500
  /// A later time would make all correct messages look late.
  static let futureMsMax: Int = 86_400_000
  /// A sender that is further ahead probably writes its local time.
  static let clockErrorMsMax: Int = 900_000
  /// So does one that is behind by one to twelve hours, give or take that error.
  static let westernLagMs = (3_600_000 - clockErrorMsMax)...(12 * 3_600_000 + clockErrorMsMax)
  static let receiptSeconds: Int = 90 * 86_400
  static let retryDelayMsMax: Int = 500
  /// New patients wait for this much of a scan for other applications' profiles.
  static let surveyWaitMax = Duration.seconds(1)
  /// The pause after such a scan is so many times as long as the scan.
  static let surveyPauseFactor = 50
  /// For so long, gateways of an earlier release may still write beside an upgraded one.
  static let upgradeMsMax = 86_400_000
  /// How long a merge looks for its moves in the stream.
  static let moveWatchMax = Duration.seconds(10)

  /// The lengths of the mirror's columns. PostgreSQL would refuse a longer value after the sender has its AA.
  private static let lengths = [
    Patient.name(\.mrn): 20, Patient.name(\.firstName): 100, Patient.name(\.lastName): 100, Patient.name(\.gender): 20,
    Patient.name(\.insuranceProvider): 100, Patient.name(\.insuranceId): 50, Order.name(\.orderingPhysician): 200,
    Order.name(\.procedureCode): 20, Report.name(\.radiologistId): 36, Order.name(\.dicomStudyUid): 64,
    Order.name(\.modality): 16,
  ]

  static func lengthMax(of attribute: some NamedAttribute) -> Int { lengths[attribute.name] ?? 10_000 }
}
