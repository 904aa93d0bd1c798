internal import Cache
internal import DepartmentKit
internal import DocumentKit
internal import FHIRKit
internal import ImageKit
package import ServiceKit
internal import Triggers

package enum ServiceList {
  /// Every service that a topology can name, in the order in which they start.
  package static let all: [any ServiceDescriptor.Type] = [
    DocumentService.self, GatewayService.self, FilingService.self, ImagingService.self, FHIRService.self,
    RedisService.self, BoardService.self, DayService.self, TriggerService.self,
  ]
}
