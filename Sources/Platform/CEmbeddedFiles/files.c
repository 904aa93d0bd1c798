#include "CEmbeddedFiles.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const EmbeddedFile *const cluster_files = (const EmbeddedFile[]){
  BEGIN_FILE("drills/all-disks-lost.yaml")
  #embed "../../../Cluster/drills/all-disks-lost.yaml"
  END_FILE
  BEGIN_FILE("drills/all-disks-slow.yaml")
  #embed "../../../Cluster/drills/all-disks-slow.yaml"
  END_FILE
  BEGIN_FILE("drills/all-disks-very-slow.yaml")
  #embed "../../../Cluster/drills/all-disks-very-slow.yaml"
  END_FILE
  BEGIN_FILE("drills/applications/holder-cut-off.yaml")
  #embed "../../../Cluster/drills/applications/holder-cut-off.yaml"
  END_FILE
  BEGIN_FILE("drills/applications/holder-killed.yaml")
  #embed "../../../Cluster/drills/applications/holder-killed.yaml"
  END_FILE
  BEGIN_FILE("drills/applications/holder-paused.yaml")
  #embed "../../../Cluster/drills/applications/holder-paused.yaml"
  END_FILE
  BEGIN_FILE("drills/applications/lost-answers.yaml")
  #embed "../../../Cluster/drills/applications/lost-answers.yaml"
  END_FILE
  BEGIN_FILE("drills/applications/throttling.yaml")
  #embed "../../../Cluster/drills/applications/throttling.yaml"
  END_FILE
  BEGIN_FILE("drills/applications/waiter-clock-ahead.yaml")
  #embed "../../../Cluster/drills/applications/waiter-clock-ahead.yaml"
  END_FILE
  BEGIN_FILE("drills/clock-jump.yaml")
  #embed "../../../Cluster/drills/clock-jump.yaml"
  END_FILE
  BEGIN_FILE("drills/clock-skew.yaml")
  #embed "../../../Cluster/drills/clock-skew.yaml"
  END_FILE
  BEGIN_FILE("drills/cluster-growth.yaml")
  #embed "../../../Cluster/drills/cluster-growth.yaml"
  END_FILE
  BEGIN_FILE("drills/coordinator-kill.yaml")
  #embed "../../../Cluster/drills/coordinator-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/coordinator-link-cut.yaml")
  #embed "../../../Cluster/drills/coordinator-link-cut.yaml"
  END_FILE
  BEGIN_FILE("drills/database-corruption.yaml")
  #embed "../../../Cluster/drills/database-corruption.yaml"
  END_FILE
  BEGIN_FILE("drills/department.yaml")
  #embed "../../../Cluster/drills/department.yaml"
  END_FILE
  BEGIN_FILE("drills/documents-kill.yaml")
  #embed "../../../Cluster/drills/documents-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/follower-kill.yaml")
  #embed "../../../Cluster/drills/follower-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/full-disk.yaml")
  #embed "../../../Cluster/drills/full-disk.yaml"
  END_FILE
  BEGIN_FILE("drills/heavy-scan.yaml")
  #embed "../../../Cluster/drills/heavy-scan.yaml"
  END_FILE
  BEGIN_FILE("drills/host-cut.yaml")
  #embed "../../../Cluster/drills/host-cut.yaml"
  END_FILE
  BEGIN_FILE("drills/imaging-kill.yaml")
  #embed "../../../Cluster/drills/imaging-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/large-messages-lost.yaml")
  #embed "../../../Cluster/drills/large-messages-lost.yaml"
  END_FILE
  BEGIN_FILE("drills/leader-flap.yaml")
  #embed "../../../Cluster/drills/leader-flap.yaml"
  END_FILE
  BEGIN_FILE("drills/leader-kill.yaml")
  #embed "../../../Cluster/drills/leader-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/leader-partition.yaml")
  #embed "../../../Cluster/drills/leader-partition.yaml"
  END_FILE
  BEGIN_FILE("drills/leader-pause.yaml")
  #embed "../../../Cluster/drills/leader-pause.yaml"
  END_FILE
  BEGIN_FILE("drills/leader-reject.yaml")
  #embed "../../../Cluster/drills/leader-reject.yaml"
  END_FILE
  BEGIN_FILE("drills/leader-stop.yaml")
  #embed "../../../Cluster/drills/leader-stop.yaml"
  END_FILE
  BEGIN_FILE("drills/log-corruption.yaml")
  #embed "../../../Cluster/drills/log-corruption.yaml"
  END_FILE
  BEGIN_FILE("drills/lossy-network.yaml")
  #embed "../../../Cluster/drills/lossy-network.yaml"
  END_FILE
  BEGIN_FILE("drills/lossy-node.yaml")
  #embed "../../../Cluster/drills/lossy-node.yaml"
  END_FILE
  BEGIN_FILE("drills/machine-lost.yaml")
  #embed "../../../Cluster/drills/machine-lost.yaml"
  END_FILE
  BEGIN_FILE("drills/minority-partition.yaml")
  #embed "../../../Cluster/drills/minority-partition.yaml"
  END_FILE
  BEGIN_FILE("drills/narrow-network.yaml")
  #embed "../../../Cluster/drills/narrow-network.yaml"
  END_FILE
  BEGIN_FILE("drills/node-added.yaml")
  #embed "../../../Cluster/drills/node-added.yaml"
  END_FILE
  BEGIN_FILE("drills/node-drained.yaml")
  #embed "../../../Cluster/drills/node-drained.yaml"
  END_FILE
  BEGIN_FILE("drills/node-replaced.yaml")
  #embed "../../../Cluster/drills/node-replaced.yaml"
  END_FILE
  BEGIN_FILE("drills/node-stays-dead.yaml")
  #embed "../../../Cluster/drills/node-stays-dead.yaml"
  END_FILE
  BEGIN_FILE("drills/node-wiped.yaml")
  #embed "../../../Cluster/drills/node-wiped.yaml"
  END_FILE
  BEGIN_FILE("drills/one-disk-slow.yaml")
  #embed "../../../Cluster/drills/one-disk-slow.yaml"
  END_FILE
  BEGIN_FILE("drills/one-way-link.yaml")
  #embed "../../../Cluster/drills/one-way-link.yaml"
  END_FILE
  BEGIN_FILE("drills/overload.yaml")
  #embed "../../../Cluster/drills/overload.yaml"
  END_FILE
  BEGIN_FILE("drills/patient-journey.yaml")
  #embed "../../../Cluster/drills/patient-journey.yaml"
  END_FILE
  BEGIN_FILE("drills/postgres-failover.yaml")
  #embed "../../../Cluster/drills/postgres-failover.yaml"
  END_FILE
  BEGIN_FILE("drills/postgres-kill.yaml")
  #embed "../../../Cluster/drills/postgres-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/power-cut.yaml")
  #embed "../../../Cluster/drills/power-cut.yaml"
  END_FILE
  BEGIN_FILE("drills/primary-loss.yaml")
  #embed "../../../Cluster/drills/primary-loss.yaml"
  END_FILE
  BEGIN_FILE("drills/redis-kill.yaml")
  #embed "../../../Cluster/drills/redis-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/region-cut.yaml")
  #embed "../../../Cluster/drills/region-cut.yaml"
  END_FILE
  BEGIN_FILE("drills/region-kill.yaml")
  #embed "../../../Cluster/drills/region-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/region-leader-kill.yaml")
  #embed "../../../Cluster/drills/region-leader-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/release-upgrade.yaml")
  #embed "../../../Cluster/drills/release-upgrade.yaml"
  END_FILE
  BEGIN_FILE("drills/restore.yaml")
  #embed "../../../Cluster/drills/restore.yaml"
  END_FILE
  BEGIN_FILE("drills/rolling-restart.yaml")
  #embed "../../../Cluster/drills/rolling-restart.yaml"
  END_FILE
  BEGIN_FILE("drills/secrets-rotation.yaml")
  #embed "../../../Cluster/drills/secrets-rotation.yaml"
  END_FILE
  BEGIN_FILE("drills/shard-split.yaml")
  #embed "../../../Cluster/drills/shard-split.yaml"
  END_FILE
  BEGIN_FILE("drills/sink-kill.yaml")
  #embed "../../../Cluster/drills/sink-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/slow-disk.yaml")
  #embed "../../../Cluster/drills/slow-disk.yaml"
  END_FILE
  BEGIN_FILE("drills/slow-network.yaml")
  #embed "../../../Cluster/drills/slow-network.yaml"
  END_FILE
  BEGIN_FILE("drills/sorted-file-corruption.yaml")
  #embed "../../../Cluster/drills/sorted-file-corruption.yaml"
  END_FILE
  BEGIN_FILE("drills/strong-region-cut.yaml")
  #embed "../../../Cluster/drills/strong-region-cut.yaml"
  END_FILE
  BEGIN_FILE("drills/strong-region-kill.yaml")
  #embed "../../../Cluster/drills/strong-region-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/transaction-coordinator-kill.yaml")
  #embed "../../../Cluster/drills/transaction-coordinator-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/transaction-leader-kill.yaml")
  #embed "../../../Cluster/drills/transaction-leader-kill.yaml"
  END_FILE
  BEGIN_FILE("drills/zone-cut.yaml")
  #embed "../../../Cluster/drills/zone-cut.yaml"
  END_FILE
  BEGIN_FILE("mappings/ris.yaml")
  #embed "../../../Cluster/mappings/ris.yaml"
  END_FILE
  BEGIN_FILE("prices.yaml")
  #embed "../../../Cluster/prices.yaml"
  END_FILE
  BEGIN_FILE("topologies/bare.yaml")
  #embed "../../../Cluster/topologies/bare.yaml"
  END_FILE
  BEGIN_FILE("topologies/cached.yaml")
  #embed "../../../Cluster/topologies/cached.yaml"
  END_FILE
  BEGIN_FILE("topologies/compact.yaml")
  #embed "../../../Cluster/topologies/compact.yaml"
  END_FILE
  BEGIN_FILE("topologies/department-ha.yaml")
  #embed "../../../Cluster/topologies/department-ha.yaml"
  END_FILE
  BEGIN_FILE("topologies/department.yaml")
  #embed "../../../Cluster/topologies/department.yaml"
  END_FILE
  BEGIN_FILE("topologies/global-ha.yaml")
  #embed "../../../Cluster/topologies/global-ha.yaml"
  END_FILE
  BEGIN_FILE("topologies/global-mirror.yaml")
  #embed "../../../Cluster/topologies/global-mirror.yaml"
  END_FILE
  BEGIN_FILE("topologies/global-small.yaml")
  #embed "../../../Cluster/topologies/global-small.yaml"
  END_FILE
  BEGIN_FILE("topologies/global-strong-far.yaml")
  #embed "../../../Cluster/topologies/global-strong-far.yaml"
  END_FILE
  BEGIN_FILE("topologies/global-strong.yaml")
  #embed "../../../Cluster/topologies/global-strong.yaml"
  END_FILE
  BEGIN_FILE("topologies/global.yaml")
  #embed "../../../Cluster/topologies/global.yaml"
  END_FILE
  BEGIN_FILE("topologies/ha.yaml")
  #embed "../../../Cluster/topologies/ha.yaml"
  END_FILE
  BEGIN_FILE("topologies/journeys.yaml")
  #embed "../../../Cluster/topologies/journeys.yaml"
  END_FILE
  BEGIN_FILE("topologies/local.yaml")
  #embed "../../../Cluster/topologies/local.yaml"
  END_FILE
  BEGIN_FILE("topologies/multi-az.yaml")
  #embed "../../../Cluster/topologies/multi-az.yaml"
  END_FILE
  BEGIN_FILE("topologies/one-copy.yaml")
  #embed "../../../Cluster/topologies/one-copy.yaml"
  END_FILE
  BEGIN_FILE("topologies/radiology.yaml")
  #embed "../../../Cluster/topologies/radiology.yaml"
  END_FILE
  BEGIN_FILE("topologies/scanners.yaml")
  #embed "../../../Cluster/topologies/scanners.yaml"
  END_FILE
  BEGIN_FILE("topologies/secure.yaml")
  #embed "../../../Cluster/topologies/secure.yaml"
  END_FILE
  BEGIN_FILE("topologies/self-repair.yaml")
  #embed "../../../Cluster/topologies/self-repair.yaml"
  END_FILE
  BEGIN_FILE("topologies/short-days.yaml")
  #embed "../../../Cluster/topologies/short-days.yaml"
  END_FILE
  BEGIN_FILE("topologies/single.yaml")
  #embed "../../../Cluster/topologies/single.yaml"
  END_FILE
  BEGIN_FILE("topologies/slow-elections.yaml")
  #embed "../../../Cluster/topologies/slow-elections.yaml"
  END_FILE
  BEGIN_FILE("topologies/small-logs.yaml")
  #embed "../../../Cluster/topologies/small-logs.yaml"
  END_FILE
  BEGIN_FILE("topologies/standby.yaml")
  #embed "../../../Cluster/topologies/standby.yaml"
  END_FILE
  BEGIN_FILE("topologies/two-shards.yaml")
  #embed "../../../Cluster/topologies/two-shards.yaml"
  END_FILE
  BEGIN_FILE("topologies/two-zones.yaml")
  #embed "../../../Cluster/topologies/two-zones.yaml"
  END_FILE
  BEGIN_FILE("topologies/zones.yaml")
  #embed "../../../Cluster/topologies/zones.yaml"
  END_FILE
  BEGIN_FILE("workloads/get.yaml")
  #embed "../../../Cluster/workloads/get.yaml"
  END_FILE
  BEGIN_FILE("workloads/orders.yaml")
  #embed "../../../Cluster/workloads/orders.yaml"
  END_FILE
  BEGIN_FILE("workloads/put.yaml")
  #embed "../../../Cluster/workloads/put.yaml"
  END_FILE
  BEGIN_FILE("workloads/registers.yaml")
  #embed "../../../Cluster/workloads/registers.yaml"
  END_FILE
  BEGIN_FILE("workloads/ris-day.yaml")
  #embed "../../../Cluster/workloads/ris-day.yaml"
  END_FILE
  BEGIN_FILE("workloads/shop.yaml")
  #embed "../../../Cluster/workloads/shop.yaml"
  END_FILE
  BEGIN_FILE("workloads/transact-put.yaml")
  #embed "../../../Cluster/workloads/transact-put.yaml"
  END_FILE
  BEGIN_FILE("workloads/transfer.yaml")
  #embed "../../../Cluster/workloads/transfer.yaml"
  END_FILE
  BEGIN_FILE("workloads/ycsb-a.yaml")
  #embed "../../../Cluster/workloads/ycsb-a.yaml"
  END_FILE
  BEGIN_FILE("workloads/ycsb-b.yaml")
  #embed "../../../Cluster/workloads/ycsb-b.yaml"
  END_FILE
  BEGIN_FILE("workloads/ycsb-c.yaml")
  #embed "../../../Cluster/workloads/ycsb-c.yaml"
  END_FILE
  BEGIN_FILE("workloads/ycsb-d.yaml")
  #embed "../../../Cluster/workloads/ycsb-d.yaml"
  END_FILE
  BEGIN_FILE("workloads/ycsb-e.yaml")
  #embed "../../../Cluster/workloads/ycsb-e.yaml"
  END_FILE
  BEGIN_FILE("workloads/ycsb-f.yaml")
  #embed "../../../Cluster/workloads/ycsb-f.yaml"
  END_FILE
  {0},
};
