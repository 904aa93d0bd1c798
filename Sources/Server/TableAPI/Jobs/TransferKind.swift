/// The raw values are stored in the names of jobs, and are part of ARNs.
package enum TransferKind: String {
  case export, `import`
  case bulkPut = "bulk-operation"
}
