/// Every fault that a drill's file can name, in the order of `--print-config`.
let allFaults: [any DrillFault.Type] = [
  KillProcess.self, StopProcess.self, StartProcess.self, RestartProcess.self, PauseProcess.self, ResumeProcess.self,
  CorruptFile.self, WipeNode.self, AddNode.self, DrainNode.self, ReplaceNode.self, SplitShards.self,
  ChangeReplication.self,
  Partition.self, Isolate.self, DelayMessages.self, LimitRate.self, DropMessages.self, DropLargeMessages.self,
  HealLinks.self,
  ShiftClock.self, DetachStandby.self, PromoteStandby.self, ScanTable.self, FloodTable.self, InjectErrors.self,
  RotateSecret.self, FillDisk.self, SlowDisk.self, MassDelete.self, LoseDisks.self, LoseMachine.self,
  KillApplication.self,
]
