# Alerts for services that use LiteBus. What each of them means and what helps: RUNBOOK.md beside this file.
# A metric with a unit has two names: that of the Prometheus exporter of the SDK, and by OTLP one that ends in its unit.
groups:
  - name: litebus
    rules:
      - alert: LiteBusInboxBehind
        expr: max by (job, litebus_group) (litebus_inbox_queue_oldest_age or litebus_inbox_queue_oldest_age_milliseconds) > 300000
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'The oldest due message of the inbox of {{ $labels.job }}{{ with $labels.litebus_group }} (group {{ . }}){{ end }} waits for {{ $value | humanize }} ms'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#messages-wait-too-long'
      - alert: LiteBusOutboxBehind
        expr: max by (job) (litebus_outbox_queue_oldest_age or litebus_outbox_queue_oldest_age_milliseconds) > 300000
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'The oldest due message of the outbox of {{ $labels.job }} waits for {{ $value | humanize }} ms'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#messages-wait-too-long'
      - alert: LiteBusStalled
        expr: max by (job, litebus_group, litebus_stall_cause) (litebus_stalled{litebus_stall_cause!="paused"}) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'Work of {{ $labels.job }}{{ with $labels.litebus_group }} (group {{ . }}){{ end }} is stalled: {{ $labels.litebus_stall_cause }}'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#work-is-stalled'
      - alert: LiteBusQueueProblems
        expr: max by (job, litebus_problem_severity) (litebus_problems{litebus_problem_check="queues"}) > 0
        for: 2m
        labels:
          { severity: '{{ if eq $labels.litebus_problem_severity "error" }}page{{ else }}ticket{{ end }}' }
        annotations:
          summary: 'Messages of {{ $labels.job }} may be lost or unread: run litebus doctor'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#doctor-finds-problems'
      - alert: LiteBusProblems
        # Some checks run every 15 minutes, and two runs have to agree.
        expr: max by (job, litebus_problem_check, litebus_problem_severity) (litebus_problems{litebus_problem_check!="queues"}) > 0
        for: 20m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $labels.job }} has problems with its {{ $labels.litebus_problem_check }}: run litebus doctor'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#doctor-finds-problems'
      - alert: LiteBusInboxDeadLetters
        expr: max by (job, litebus_group) (litebus_inbox_queue_depth{litebus_inbox_status="DeadLettered"}) > 0
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} messages of the inbox of {{ $labels.job }}{{ with $labels.litebus_group }} (group {{ . }}){{ end }} are dead letters'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#dead-letters'
      - alert: LiteBusOutboxDeadLetters
        expr: max by (job) (litebus_outbox_queue_depth{litebus_outbox_status="DeadLettered"}) > 0
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} messages of the outbox of {{ $labels.job }} are dead letters'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#dead-letters'
      - alert: LiteBusBrokerDeadLetters
        # Not every broker counts its dead letters, so this ends ten minutes after the last one came.
        expr: |-
          sum by (job, litebus_given_up_place) (increase(litebus_messages_given_up_total{litebus_given_up_as="deadLettered",litebus_given_up_place!~"inbox|outbox"}[10m])) > 0
            or sum by (job, litebus_given_up_place) (litebus_messages_given_up_total{litebus_given_up_as="deadLettered",litebus_given_up_place!~"inbox|outbox"} unless litebus_messages_given_up_total{litebus_given_up_as="deadLettered",litebus_given_up_place!~"inbox|outbox"} offset 10m)
        labels: { severity: ticket }
        annotations:
          summary: 'Messages of {{ $labels.litebus_given_up_place }} became dead letters of {{ $labels.job }} at the broker'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#dead-letters-at-a-broker'
      - alert: LiteBusMessagesGivenUp
        # A counter is there from its first increase on, which increase() does not see.
        expr: |-
          sum by (job, litebus_given_up_place) (increase(litebus_messages_given_up_total{litebus_given_up_as=~"discarded|dropped"}[10m])) > 0
            or sum by (job, litebus_given_up_place) (litebus_messages_given_up_total{litebus_given_up_as=~"discarded|dropped"} unless litebus_messages_given_up_total{litebus_given_up_as=~"discarded|dropped"} offset 10m)
        labels: { severity: ticket }
        annotations:
          summary: 'Messages of {{ $labels.litebus_given_up_place }} were discarded by {{ $labels.job }}'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#discarded-messages'
      - alert: LiteBusMessagesSkipped
        # They are put off again and again, so the age of the oldest due message does not show them.
        expr: sum by (job, litebus_given_up_place) (rate(litebus_messages_given_up_total{litebus_given_up_as="skipped"}[5m])) > 0
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: 'Messages of {{ $labels.litebus_given_up_place }} are put off again and again by {{ $labels.job }}'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#skipped-messages'
      - alert: LiteBusOutage
        # The messages are delayed, so the age of the oldest due one does not show them. Their attempts are minutes to hours apart.
        expr: |-
          sum by (job, litebus_contract) (increase(litebus_outage_retries_total[1h])) > 0
            or sum by (job, litebus_contract) (litebus_outage_retries_total unless litebus_outage_retries_total offset 1h)
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: 'Messages of {{ $labels.litebus_contract }} are waiting out an outage in {{ $labels.job }}'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#messages-wait-out-an-outage'
      - alert: LiteBusStepsFailing
        # A refusal, as of a declined card, is an ordinary end of a step.
        expr: sum by (job, litebus_contract, litebus_step) (rate(litebus_workflow_attempts_failed_total{litebus_failure_category!="REJECTED"}[5m])) > 0.1
        for: 10m
        labels: { severity: page }
        annotations:
          summary: 'The step {{ $labels.litebus_step }} of {{ $labels.litebus_contract }} keeps failing in {{ $labels.job }}'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#a-step-keeps-failing'
      - alert: LiteBusWaitsTimingOut
        # Some timeouts are ordinary, as of abandoned carts, so this compares with the day before.
        expr: |-
          sum by (job, litebus_contract, litebus_step) (increase(litebus_workflow_waits_timed_out_total[1h])) > 10
            unless sum by (job, litebus_contract, litebus_step) (increase(litebus_workflow_waits_timed_out_total[1h]))
              < 3 * sum by (job, litebus_contract, litebus_step) (increase(litebus_workflow_waits_timed_out_total[1h] offset 1d))
        labels: { severity: ticket }
        annotations:
          summary: 'The wait {{ $labels.litebus_step }} of {{ $labels.litebus_contract }} times out unusually often in {{ $labels.job }}'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#waits-time-out'
      - alert: LiteBusIntakePaused
        expr: max by (job, messaging_destination_name, reason) (litebus_consumer_intake_paused) == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.job }} takes nothing from {{ $labels.messaging_destination_name }}: {{ $labels.reason }}'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#intake-stands-still'
      - alert: LiteBusDestinationUnavailable
        expr: max by (job, litebus_transport_broker) (litebus_transport_circuit_breaker_open) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} destinations take no messages of {{ $labels.job }}'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#a-destination-takes-nothing'
      - alert: LiteBusLeasesLost
        expr: |-
          sum by (job) (rate(litebus_inbox_processor_lease_lost_total[10m]))
            / sum by (job) (rate(litebus_inbox_processor_leases_acquired_total[10m])) > 0.01
          or sum by (job) (rate(litebus_outbox_processor_lease_lost_total[10m]))
            / sum by (job) (rate(litebus_outbox_processor_leases_acquired_total[10m])) > 0.01
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the leases of {{ $labels.job }} are lost: handlers run twice'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#leases-are-lost'
      - alert: LiteBusStoreUnavailable
        expr: |-
          sum by (job) (rate(litebus_inbox_processor_loop_errors_total[5m])) > 0
            or sum by (job) (rate(litebus_outbox_processor_loop_errors_total[5m])) > 0
            or sum by (job) (rate(litebus_inbox_diagnostics_unavailable_total[5m])) > 0
            or sum by (job) (rate(litebus_outbox_diagnostics_unavailable_total[5m])) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'The database does not answer {{ $labels.job }}'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#the-store-does-not-answer'
      - alert: LiteBusProcessorsGone
        # Processors report the queue gauges, so the backlog alerts end with the last processor. State 3 is "stopped".
        expr: |-
          (count by (job) (count_over_time(litebus_inbox_processor_state[1d])) unless count by (job) (litebus_inbox_processor_state != 3))
            or (count by (job) (count_over_time(litebus_outbox_processor_state[1d])) unless count by (job) (litebus_outbox_processor_state != 3))
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'All inbox or all outbox processors of {{ $labels.job }} have stopped reporting'
          runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#processors-are-gone'
