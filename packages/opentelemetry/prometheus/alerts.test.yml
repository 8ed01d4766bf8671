# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a stall fires, and a pause does not
    interval: 1m
    input_series:
      - {
          series: 'litebus_stalled{job="billing",litebus_group="pdf",litebus_stall_cause="noHandler"}',
          values: '1x10',
        }
      - { series: 'litebus_stalled{job="billing",litebus_stall_cause="paused"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 6m
        alertname: LiteBusStalled
        exp_alerts:
          - exp_labels: { severity: page, job: billing, litebus_group: pdf, litebus_stall_cause: noHandler }
            exp_annotations:
              summary: 'Work of billing (group pdf) is stalled: noHandler'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#work-is-stalled'
  - name: problems fire, unless only one run has found them
    interval: 1m
    input_series:
      - series: 'litebus_problems{job="billing",litebus_problem_check="queues",litebus_problem_severity="error"}'
        values: '1x30'
      - series: 'litebus_problems{job="billing",litebus_problem_check="schema",litebus_problem_severity="error"}'
        values: '1x30'
      - series: 'litebus_problems{job="billing",litebus_problem_check="workers",litebus_problem_severity="error"}'
        values: '0x5 1x16'
    alert_rule_test:
      - eval_time: 3m
        alertname: LiteBusQueueProblems
        exp_alerts:
          - exp_labels: { severity: page, job: billing, litebus_problem_severity: error }
            exp_annotations:
              summary: 'Messages of billing may be lost or unread: run litebus doctor'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#doctor-finds-problems'
      - eval_time: 22m
        alertname: LiteBusProblems
        exp_alerts:
          - exp_labels:
              {
                severity: ticket,
                job: billing,
                litebus_problem_check: schema,
                litebus_problem_severity: error,
              }
            exp_annotations:
              summary: 'billing has problems with its schema: run litebus doctor'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#doctor-finds-problems'
  - name: a healthy run fires nothing
    interval: 1m
    input_series:
      - { series: 'litebus_inbox_queue_oldest_age{job="billing"}', values: '0 40 1200 300 0+0x60' }
      - { series: 'litebus_outbox_queue_oldest_age{job="billing"}', values: '0 40 1200 300 0+0x60' }
      - {
          series: 'litebus_inbox_queue_depth{job="billing",litebus_inbox_status="Pending"}',
          values: '5 900 20000 0+0x60',
        }
      - {
          series: 'litebus_inbox_queue_depth{job="billing",litebus_inbox_status="DeadLettered"}',
          values: '0x60',
        }
      - {
          series: 'litebus_outbox_queue_depth{job="billing",litebus_outbox_status="DeadLettered"}',
          values: '0x60',
        }
      - {
          series: 'litebus_consumer_intake_paused{job="billing",messaging_destination_name="orders",reason="backlog"}',
          values: '0 1 1 0x60',
        }
      - {
          series: 'litebus_transport_circuit_breaker_open{job="billing",litebus_transport_broker="amqp"}',
          values: '0 1 0x60',
        }
      - { series: 'litebus_inbox_processor_leases_acquired_total{job="billing"}', values: '0+6000x60' }
      - { series: 'litebus_inbox_processor_lease_lost_total{job="billing"}', values: '0 1x60' }
      - { series: 'litebus_inbox_processor_loop_errors_total{job="billing"}', values: '0 1x60' }
      - {
          series: 'litebus_messages_given_up_total{job="billing",litebus_given_up_as="deadLettered",litebus_given_up_place="inbox"}',
          values: '0x60',
        }
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 10m
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 50m
  - name: a handler that hangs, a destination that takes nothing
    interval: 1m
    input_series:
      - { series: 'litebus_inbox_queue_oldest_age{job="billing",instance="a"}', values: '0+60000x30' }
      - { series: 'litebus_outbox_queue_oldest_age{job="billing",instance="a"}', values: '0+60000x30' }
      - {
          series: 'litebus_transport_circuit_breaker_open{job="billing",litebus_transport_broker="amqp"}',
          values: '1x30',
        }
    alert_rule_test:
      - { alertname: LiteBusInboxBehind, eval_time: 8m }
      - alertname: LiteBusInboxBehind
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: page, job: billing }
            exp_annotations:
              summary: 'The oldest due message of the inbox of billing waits for 720k ms'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#messages-wait-too-long'
      - alertname: LiteBusOutboxBehind
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: page, job: billing }
            exp_annotations:
              summary: 'The oldest due message of the outbox of billing waits for 720k ms'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#messages-wait-too-long'
      - alertname: LiteBusDestinationUnavailable
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: page, job: billing, litebus_transport_broker: amqp }
            exp_annotations:
              summary: '1 destinations take no messages of billing'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#a-destination-takes-nothing'
  - name: dead letters, and discards from the first one on
    interval: 1m
    input_series:
      - {
          series: 'litebus_inbox_queue_depth{job="billing",litebus_inbox_status="DeadLettered"}',
          values: '0 0 3x30',
        }
      - {
          series: 'litebus_outbox_queue_depth{job="billing",litebus_outbox_status="DeadLettered"}',
          values: '0 0 2x30',
        }
      - {
          series: 'litebus_messages_given_up_total{job="billing",litebus_given_up_as="discarded",litebus_given_up_place="orders"}',
          values: '_ _ _ _ _ 1x40',
        }
    alert_rule_test:
      - { alertname: LiteBusInboxDeadLetters, eval_time: 1m }
      - alertname: LiteBusInboxDeadLetters
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: ticket, job: billing }
            exp_annotations:
              summary: '3 messages of the inbox of billing are dead letters'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#dead-letters'
      - alertname: LiteBusOutboxDeadLetters
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: ticket, job: billing }
            exp_annotations:
              summary: '2 messages of the outbox of billing are dead letters'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#dead-letters'
      - alertname: LiteBusMessagesGivenUp
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: ticket, job: billing, litebus_given_up_place: orders }
            exp_annotations:
              summary: 'Messages of orders were discarded by billing'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#discarded-messages'
      - { alertname: LiteBusMessagesGivenUp, eval_time: 30m }
  - name: intake stands still, leases are lost, the store is gone
    interval: 1m
    input_series:
      - {
          series: 'litebus_consumer_intake_paused{job="billing",messaging_destination_name="orders",reason="store"}',
          values: '1x30',
        }
      - { series: 'litebus_inbox_processor_leases_acquired_total{job="billing"}', values: '0+600x40' }
      - { series: 'litebus_inbox_processor_lease_lost_total{job="billing"}', values: '0+60x40' }
      - { series: 'litebus_inbox_processor_loop_errors_total{job="billing"}', values: '0+30x40' }
      - { series: 'litebus_inbox_diagnostics_unavailable_total{job="billing"}', values: '0+6x40' }
      - { series: 'litebus_outbox_processor_leases_acquired_total{job="billing"}', values: '0+600x40' }
      - { series: 'litebus_outbox_processor_lease_lost_total{job="billing"}', values: '0+60x40' }
    alert_rule_test:
      - alertname: LiteBusIntakePaused
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: page, job: billing, messaging_destination_name: orders, reason: store }
            exp_annotations:
              summary: 'billing takes nothing from orders: store'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#intake-stands-still'
      - alertname: LiteBusLeasesLost
        eval_time: 25m
        exp_alerts:
          - exp_labels: { severity: ticket, job: billing }
            exp_annotations:
              summary: '10% of the leases of billing are lost: handlers run twice'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#leases-are-lost'
      - alertname: LiteBusStoreUnavailable
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: page, job: billing }
            exp_annotations:
              summary: 'The database does not answer billing'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#the-store-does-not-answer'
  - name: messages are skipped for longer than a deployment takes
    interval: 1m
    input_series:
      - {
          series: 'litebus_messages_given_up_total{job="billing",litebus_given_up_as="skipped",litebus_given_up_place="inbox"}',
          values: '1+1x40',
        }
      - {
          series: 'litebus_messages_given_up_total{job="deployed",litebus_given_up_as="skipped",litebus_given_up_place="inbox"}',
          values: '1+1x10 11x30',
        }
    alert_rule_test:
      - { alertname: LiteBusMessagesSkipped, eval_time: 10m }
      - alertname: LiteBusMessagesSkipped
        eval_time: 35m
        exp_alerts:
          - exp_labels: { severity: ticket, job: billing, litebus_given_up_place: inbox }
            exp_annotations:
              summary: 'Messages of inbox are put off again and again by billing'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#skipped-messages'
  - name: a single message waits out an outage
    interval: 1m
    input_series:
      - {
          series: 'litebus_outage_retries_total{job="billing",litebus_contract="charge"}',
          values: '1x5 2x6 3x100',
        }
    alert_rule_test:
      - { alertname: LiteBusOutage, eval_time: 5m }
      - alertname: LiteBusOutage
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: ticket, job: billing, litebus_contract: charge }
            exp_annotations:
              summary: 'Messages of charge are waiting out an outage in billing'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#messages-wait-out-an-outage'
      - { alertname: LiteBusOutage, eval_time: 90m }
  - name: metrics that came by OTLP have their unit in their name
    interval: 1m
    input_series:
      - { series: 'litebus_inbox_queue_oldest_age_milliseconds{job="billing"}', values: '0+60000x30' }
      - { series: 'litebus_outbox_queue_oldest_age_milliseconds{job="billing"}', values: '0+60000x30' }
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"LiteBus.*boxBehind",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{}', value: 2 }]
  - name: dead letters at a broker, from the first one on
    interval: 1m
    input_series:
      - {
          series: 'litebus_messages_given_up_total{job="billing",litebus_given_up_as="deadLettered",litebus_given_up_place="orders"}',
          values: '_ _ _ _ _ 1x40',
        }
      - {
          series: 'litebus_messages_given_up_total{job="billing",litebus_given_up_as="deadLettered",litebus_given_up_place="inbox"}',
          values: '1+1x40',
        }
    alert_rule_test:
      - alertname: LiteBusBrokerDeadLetters
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: ticket, job: billing, litebus_given_up_place: orders }
            exp_annotations:
              summary: 'Messages of orders became dead letters of billing at the broker'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#dead-letters-at-a-broker'
      - { alertname: LiteBusBrokerDeadLetters, eval_time: 30m }
  - name: the last worker vanishes, while another service only replaces an instance
    interval: 1m
    input_series:
      - { series: 'litebus_inbox_processor_state{job="billing"}', values: '0x10 stale' }
      - { series: 'litebus_outbox_processor_state{job="billing"}', values: '0x60' }
      - { series: 'litebus_inbox_processor_state{job="mail",instance="a"}', values: '0x10 stale' }
      - { series: 'litebus_inbox_processor_state{job="mail",instance="b"}', values: '_x13 0x50' }
    alert_rule_test:
      - { alertname: LiteBusProcessorsGone, eval_time: 12m }
      - alertname: LiteBusProcessorsGone
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: page, job: billing }
            exp_annotations:
              summary: 'All inbox or all outbox processors of billing have stopped reporting'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#processors-are-gone'
  - name: the last worker stops in a process that goes on, while another service keeps one
    interval: 1m
    input_series:
      - { series: 'litebus_inbox_processor_state{job="billing"}', values: '0x10 3x50' }
      - { series: 'litebus_inbox_processor_state{job="mail",instance="a"}', values: '0x10 3x50' }
      - { series: 'litebus_inbox_processor_state{job="mail",instance="b"}', values: '0x60' }
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="LiteBusProcessorsGone",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{job="billing"}', value: 1 }]
  - name: a provider fails, while cards are declined and another step fails now and then
    interval: 1m
    input_series:
      - {
          series: 'litebus_workflow_attempts_failed_total{job="shop",litebus_contract="checkout",litebus_step="charge",litebus_failure_category="DEPENDENCY"}',
          values: '0+20x30',
        }
      - {
          series: 'litebus_workflow_attempts_failed_total{job="shop",litebus_contract="checkout",litebus_step="authorize",litebus_failure_category="REJECTED"}',
          values: '0+20x30',
        }
      - {
          series: 'litebus_workflow_attempts_failed_total{job="shop",litebus_contract="checkout",litebus_step="mail",litebus_failure_category="UNKNOWN"}',
          values: '0+1x30',
        }
    alert_rule_test:
      - { alertname: LiteBusStepsFailing, eval_time: 8m }
      - alertname: LiteBusStepsFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: page, job: shop, litebus_contract: checkout, litebus_step: charge }
            exp_annotations:
              summary: 'The step charge of checkout keeps failing in shop'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#a-step-keeps-failing'
  - name: payments stop arriving, while carts are abandoned as on every day
    interval: 1m
    input_series:
      - {
          series: 'litebus_workflow_waits_timed_out_total{job="shop",litebus_contract="checkout",litebus_step="payment"}',
          values: '0x1500 1+1x60',
        }
      - {
          series: 'litebus_workflow_waits_timed_out_total{job="shop",litebus_contract="cart",litebus_step="order"}',
          values: '0+2x1561',
        }
    alert_rule_test:
      - alertname: LiteBusWaitsTimingOut
        eval_time: 1530m
        exp_alerts:
          - exp_labels: { severity: ticket, job: shop, litebus_contract: checkout, litebus_step: payment }
            exp_annotations:
              summary: 'The wait payment of checkout times out unusually often in shop'
              runbook: 'node_modules/@litebus/opentelemetry/prometheus/RUNBOOK.md#waits-time-out'
