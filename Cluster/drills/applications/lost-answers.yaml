# A write takes effect, and the connection breaks before its answer. SDKs send it again, so it must be safe to repeat.
title: Answers to writes are lost
topology: bare
timeline:
  - at: 2s
    fault: errors
    rule:
      error: disconnect-after
      operation: PutItem,UpdateItem,DeleteItem,BatchWriteItem,TransactWriteItems,ExecuteStatement,BatchExecuteStatement,ExecuteTransaction
      share: 0.2
      attempts: 1
    duration: 12s
expect:
  findings_max: 0
  finding_kinds: [repeated-write, applied-twice]
