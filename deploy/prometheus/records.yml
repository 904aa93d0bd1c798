# Figures that alerts.yml and the dashboard share. Targets have the labels cluster, region, role and instance.
groups:
  - name: gantry-records
    rules:
      - record: outcome:gantry_requests:rate1m
        expr: sum by (cluster, region, outcome) (rate(gantry_requests_total[1m]))

      - record: region:gantry_faults:ratio1m
        expr: |
          sum by (cluster, region) (outcome:gantry_requests:rate1m{outcome="fault"})
            / (sum by (cluster, region) (outcome:gantry_requests:rate1m) > 0)

      # Only requests for one item: a scan or a CreateTable may take long on a healthy cluster.
      - record: le:gantry_item_request_duration_seconds_bucket:rate1m
        expr: |
          sum by (cluster, region, le) (
            rate(gantry_request_duration_seconds_bucket{operation=~"(Get|Put|Update|Delete)Item"}[1m]))

      # A shard whose nodes are all down has no series. It counts as 0 for a day, unless it has split and is gone.
      - record: shard:gantry_leaders:count
        expr: |
          (sum by (cluster, region, shard) (gantry_replica_leader)
            or (0 * count by (cluster, region, shard) (last_over_time(gantry_replica_leader[1d]))
                and on (cluster, region) up{job="gantry", role="node"}))
            unless on (cluster, region, shard) gantry_shard_retired == 1

      - record: shard:gantry_term:max
        expr: max by (cluster, region, shard) (gantry_replica_term)

      - record: instance:gantry_journal_sync_seconds:mean1m
        expr: rate(gantry_journal_sync_microseconds_total[1m]) / (rate(gantry_journal_syncs_total[1m]) > 0) / 1e6

      - record: instance:gantry_starts:changes10m
        expr: changes(process_start_time_seconds{job="gantry"}[10m])
