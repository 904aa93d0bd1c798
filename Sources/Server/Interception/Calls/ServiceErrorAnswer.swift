internal import HTTPServer
import Items
import Settings

/// An error answer in the form that the service model gives it.
struct ServiceErrorAnswer {
  struct Cancellation {
    var code: String
    var message: String?

    static let passed: Cancellation = Cancellation(code: "None")
    static let conflict: Cancellation = Cancellation(
      code: "TransactionConflict", message: "Transaction is ongoing for the item")
  }

  /// These spell `Message` with a capital letter.
  private static let capitalised: Set<String> = [
    "AccessDeniedException", "IdempotentParameterMismatchException", "SerializationException",
    "TransactionCanceledException", "TransactionInProgressException",
  ]

  var name: String
  var message: String
  var throttlingReasons: [(reason: String, resource: String)] = []
  var cancellations: [Cancellation] = []

  /// - Parameter cancellations: one for each item, in the order of the request.
  static func cancelled(_ cancellations: [Cancellation]) -> ServiceErrorAnswer {
    let codes: String = cancellations.map(\.code).joined(separator: ", ")
    return ServiceErrorAnswer(
      name: "TransactionCanceledException",
      message: "Transaction cancelled, please refer cancellation reasons for specific reasons [\(codes)]",
      cancellations: cancellations)
  }

  var answer: HTTPAnswer {
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    writer.texts(["__type": "\(namespace)#\(name)", Self.capitalised.contains(name) ? "Message" : "message": message])
    writer.objects(
      name == "ThrottlingException" ? "throttlingReasons" : "ThrottlingReasons",
      throttlingReasons.map { ["reason": $0.reason, "resource": $0.resource] })
    writer.objects("CancellationReasons", cancellations.map { ["Code": $0.code, "Message": $0.message] })
    writer.endObject()
    return HTTPAnswer(status: Self.statuses[name] ?? 400, json: writer.bytes)
  }

  private static let statuses: [String: Int] = [
    "InternalServerError": 500, "ServiceUnavailable": 503, "ReplicatedWriteConflictException": 409,
  ]

  private var namespace: String {
    switch name {
    case "ValidationException": "com.amazon.coral.validate"
    case "ThrottlingException": "com.amazon.coral.availability"
    case _ where ServiceErrorNames.ofFrontEnd.contains(name): "com.amazon.coral.service"
    default: "com.amazonaws.dynamodb.v20120810"
    }
  }
}

extension JSONWriter {
  fileprivate mutating func texts(_ members: KeyValuePairs<String, String?>) {
    for case (let name, let text?) in members {
      key(Array(name.utf8))
      string(text)
    }
  }

  fileprivate mutating func objects(_ name: String, _ objects: [KeyValuePairs<String, String?>]) {
    guard !objects.isEmpty else { return }
    key(Array(name.utf8))
    beginArray()
    for members in objects {
      beginObject()
      texts(members)
      endObject()
    }
    endArray()
  }
}
