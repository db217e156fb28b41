# Alert rules for Prometheus (docs/operate/monitoring.md). They assume one job for each cluster.
groups:
  - name: raftctl
    rules:
      - alert: RaftctlNodeDown
        expr: up == 0 and on (job) count by (job) (last_over_time(raftctl_term[1w]))
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Start the node, or replace it (docs/operate/members.md).
      - alert: RaftctlNoLeader
        expr: raftctl_has_leader == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          description: Run 'raftctl status'. If all nodes report this, start a majority of them (docs/operate/recovery.md).
      - alert: RaftctlFrequentElections
        expr: increase(raftctl_leader_changes_total[15m]) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has seen more than five new leaders in 15 minutes"
          description: Check the network and the time of syncs (docs/operate/distances.md).
      - alert: RaftctlFollowerLags
        expr: raftctl_follower_lag_entries > 1000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.peer }} lacks {{ $value }} entries"
          description: Check its process, its disk and its network. The cluster tolerates one failure less meanwhile.
      - alert: RaftctlMemoryShort
        expr: raftctl_memory_used_bytes / raftctl_memory_limit_bytes > 0.6 or raftctl_memory_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is short of memory, or at its quota"
          description: Delete keys and compact, or give the nodes more memory (docs/operate/capacity.md).
      - alert: RaftctlDutyFails
        expr: raftctl_duty_failing_seconds
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} fails at its duty {{ $labels.duty }}"
          description: Run 'raftctl explain', which shows the error (docs/operate/monitoring.md).
      - alert: RaftctlDiskFillsUp
        expr: >-
          raftctl_disk_free_bytes < 512 * 1024 * 1024
          or predict_linear(raftctl_disk_free_bytes[6h], 86400) < 0 and raftctl_disk_free_bytes offset 1h
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full, or will be full within a day"
          description: Enlarge it, or delete keys and compact (docs/operate/capacity.md).
      # The metric comes from the systemd collector of Prometheus's node exporter.
      - alert: RaftctlBackupFails
        expr: max_over_time(node_systemd_unit_state{name="raftctl-backup.service",state="failed"}[15m]) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The last backup on {{ $labels.instance }} has failed"
          description: Read 'journalctl -u raftctl-backup' (docs/operate/backup.md).
      - alert: RaftctlDiskFull
        expr: raftctl_disk_full == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          description: Make room on its file system (docs/operate/capacity.md).
      - alert: RaftctlDamagedEntries
        expr: raftctl_damaged_entries > 0 or raftctl_corrupt_values > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot repair its data"
          description: Start the other nodes, which have intact copies (docs/operate/repair.md).
      - alert: RaftctlSlowDisk
        expr: histogram_quantile(0.99, rate(raftctl_log_sync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One in a hundred syncs of {{ $labels.instance }} takes more than 250 ms"
          description: Give the data directory a faster disk, or one of its own.
      # This rule ignores streams, which a change of permissions ends, and probes, which fail at each start.
      - alert: RaftctlRequestsFail
        expr: >-
          sum by (job, instance, kind) (rate(raftctl_requests_total{
          status=~"Unavailable|Unknown|Internal|ResourceExhausted|50.",
          kind!~".*/(Watch|LeaseKeepAlive|Observe|health|readyz.*)"}[5m]))
          / sum by (job, instance, kind) (rate(raftctl_requests_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} fails more than 5 % of {{ $labels.kind }}"
          description: Read the log of the node, and check its leader, memory and disk.
      - alert: RaftctlCertificateExpires
        expr: raftctl_certificate_expiry_time_seconds - time() < 14 * 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.file }} on {{ $labels.instance }} expires within 14 days"
          description: Renew it (docs/operate/security.md).
