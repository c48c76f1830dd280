# Alert rules for Prometheus. They take the label job for the cluster: scrape each cluster as a job of its own.
# The label group tells the groups of a host apart.
groups:
  - name: balsa
    rules:
      - alert: BalsaMembersDown
        expr: max by (job, group, peer) (raft_peer_connected) == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}Node {{ $labels.peer }} of {{ $labels.job }} does not answer its leader. Read its log, then start or replace it."
      - alert: BalsaInsufficientMembers
        expr: >-
          sum by (job, group) (raft_live * (1 - raft_is_learner)) <= max by (job, group) (raft_voters) / 2
          or (max by (job) (up) == 0 and max by (job) (max_over_time(raft_voters[1d])))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}Fewer than a majority of the voters of {{ $labels.job }} are up. Start the others."
      # Targets that vanish from discovery have no series 'up' of value 0, which the rule above needs.
      # Targets that are up without Balsa's series do not silence this rule, since a job may have other programs too.
      - alert: BalsaClusterVanished
        expr: >-
          max by (job) (max_over_time(raft_voters[1d]))
          unless (max by (job) (raft_voters) or max by (job) (up) == 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "All nodes of {{ $labels.job }} have vanished. Check its pods and their discovery. If the cluster is retired, silence this alert for a day, after which it ends: amtool silence add alertname=BalsaClusterVanished job={{ $labels.job }} --duration=1d --comment=retired"
      - alert: BalsaNoLeader
        expr: raft_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}{{ $labels.instance }} has no leader. Check the other members and the network."
      - alert: BalsaHighNumberOfLeaderChanges
        expr: max by (job, group) (increase(raft_leader_changes_total[15m])) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}{{ $labels.job }} keeps changing its leader. Check disks, pauses and the network."
      - alert: BalsaMemberCommunicationSlow
        expr: histogram_quantile(0.99, rate(raft_peer_rtt_seconds_bucket[5m])) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}Node {{ $labels.peer }} answers its leader slowly. Check its disk and the network."
      - alert: BalsaHighFailedProposals
        expr: >-
          sum without (reason) (rate(raft_proposals_rejected_total{reason!="not_leader"}[5m]))
          + rate(raft_proposals_indeterminate_total[5m]) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}{{ $labels.instance }} refuses commands or cannot tell their outcome. Check load and disk."
      - alert: BalsaHighFsyncDuration
        expr: histogram_quantile(0.99, rate(raft_fsync_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}Forces on {{ $labels.instance }} take over 0.5 s. Give the node a disk of its own."
      - alert: BalsaLowSpace
        expr: raft_disk_free_bytes / raft_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}{{ $labels.instance }} has less than a tenth of its disk left. Free or add space."
      - alert: BalsaDiskFull
        expr: raft_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}The log of {{ $labels.instance }} takes no entries. Free or add space."
      - alert: BalsaDiskStalled
        expr: raft_disk_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}The disk of {{ $labels.instance }} has stalled. Check it, and stop no other member meanwhile."
      - alert: BalsaLagGrowing
        expr: raft_peer_lag_entries > 10000 and deriv(raft_peer_lag_entries[5m]) > 0 and raft_peer_connected == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}Node {{ $labels.peer }} falls further behind. The page of the leader says why."
      - alert: BalsaStateDivergence
        expr: max_over_time(raft_state_diverged[1h]) == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}{{ $labels.instance }} has seen state hashes differ. Its log says what to do."
      # Every member reports the same finding.
      - alert: BalsaStatesDiffer
        expr: max by (job, group) (raft_state_differs) == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}The members of {{ $labels.job }} have different states. Their page says where."
      - alert: BalsaSnapshotFailing
        expr: raft_snapshot_failing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}{{ $labels.instance }} cannot write snapshots. Its log says why."
      - alert: BalsaSnapshotTooOld
        expr: raft_log_bytes > 4 * 2^30 and time() - raft_snapshot_timestamp_seconds > 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}{{ $labels.instance }} has over 4 GiB of log and no snapshot for a day. Take one."
      - alert: BalsaStateNearLimit
        expr: kv_state_bytes / kv_state_limit_bytes > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will soon refuse new data. Delete keys or raise the heap."
      - alert: BalsaClocksDisagree
        expr: abs(raft_peer_clock_offset_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}The clocks of node {{ $labels.peer }} and of {{ $labels.instance }} differ. Synchronise them."
      - alert: BalsaClusterTimeWrong
        expr: abs(raft_cluster_time_offset_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}Cluster time differs from the clock of {{ $labels.instance }}. Its log says what to do."
      - alert: BalsaNotReady
        expr: raft_ready == 0 unless raft_has_leader == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.group }}Group {{ . }}: {{ end }}{{ $labels.instance }} runs, but does not serve or vote. Its /ready says why."
      - alert: BalsaCertificateEnds
        expr: kv_tls_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} ends within two weeks. Renew it."
      - alert: BalsaFewDescriptors
        expr: process_open_fds / process_max_fds > 0.9 and ignoring (group) raft_live
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of file descriptors. Raise its limit."
