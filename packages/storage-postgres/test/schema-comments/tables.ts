/* The comments of `schema.sql`. Its test fails if an object has none, or a comment has no object. */
import { claimComments } from './claims.ts'
import { historyTables } from './history.ts'
import { partitionTables } from './partitions.ts'
import { repairTables } from './repairs.ts'
import { sagaTables } from './sagas.ts'
import { stepColumns, stepTables } from './steps.ts'

const axis = 'inbox or outbox'
const group = 'Handler group; empty for the default group'
const tenant = 'Tenant id; empty without a tenant'
const contract = 'Contract name'
const seq = 'The row in inbox_message'
const lane = 'Group, tenant and ordering key in one value; null without a key'
const actor = 'Who asked for it'
const reason = 'The reason that was given'
const failures = 'The last 20 failures: attempt (n), category (c), code (k), time (t), error text (m)'
const firstFailure = 'When an attempt first failed'
const bucket = {
  group_name: group,
  tokens: 'Tokens of the rate limit at counted_at',
  counted_at: 'When the tokens were counted',
  leased: 'Queue rows that use a slot while their lease is live',
}

/** Each table with its columns, in the order of the file. */
export const tableComments: Record<string, [table: string, columns: Record<string, string>]> = {
  inbox_message: [
    'The content of each message. Its state is the table that has its seq: inbox_queue, inbox_done or inbox_dead',
    {
      seq: 'Order of writing, from inbox_sequence',
      created_at: 'When it was written',
      contract_version: 'Contract version',
      id: 'Message id',
      tenant,
      contract_name: contract,
      ordering_key: 'Messages of one group, tenant and key run in the order of seq',
      idempotency_key: 'Identifies repeats within the tenant',
      metadata: 'Headers, topic and ids as JSON. Text, because the JSON types reject some header values',
      trace: 'Trace context as JSON',
      body: 'Payload, possibly encrypted; null after retention or erasure',
      body_digest: 'Identifies the first payload after it was deleted or corrected',
      group_name: `${group}. Before version 4, only in the metadata, like the next three`,
      correlation_id: 'Shared by a message and its follow-ups',
      causation_id: 'The message whose handler sent it',
      source_id: 'Its id on the broker',
      priority: 'As in inbox_queue; null means normal',
      original_body: 'The payload before an operator corrected it',
      has_steps: 'Whether it may have rows in inbox_step',
      ...stepColumns,
      rerun_of: 'With rerun_sends, the message of which it is a copy',
      rerun_sends: 'For the copy of a rerun, the only contracts that its handler may send',
      rerun_withheld: 'The numbers of its other sends, by handler or step and by contract',
    },
  ],
  inbox_queue: [
    'Waiting and leased messages. The low fillfactor lets a lease update its row in place',
    {
      seq,
      due_at: 'Earliest time of the next lease; null means at once',
      lease_expires_at: 'End of the lease; null without one',
      generation: 'With owner, the fencing token of the lease',
      attempts: 'Counted by a lease, refunded by a release',
      lane,
      owner: 'The processor that holds the lease',
      first_failure_at: firstFailure,
      failures,
      losses: 'Consecutive lost leases, which make the row a suspect',
      group_name: group,
      tenant: 'Its limitKey, or else the tenant of a row without an ordering key',
      contract: 'Prefix of the contract name of a row with an ordering key',
      queued_at: 'When it joined the line. Its place is the later of this and due_at',
      behind_seq: 'Leases pass this row while that one has a live lease',
      is_asleep: 'Out of the line, because an earlier row or a dead letter blocks its key',
      is_anchor: 'Later rows of its key may be asleep, so deleting it wakes the key',
      keeps_turn: 'Released without an outcome, so due_at does not affect its place',
      line_tenant: 'Tenant of a row with an ordering key or a limitKey',
      priority: '0 normal, 1 high, 2 low',
      progress: 'The progress of a job',
      was_released: 'Tells a postponed row from a delayed one',
      parent_id: 'The job that its end wakes',
      has_tickets: 'Whether it may have rows in inbox_ticket',
      lifetime:
        'For a workflow: its revision, onCancel, onChange and onWait, cancelledAt in microseconds, and isKeyReleased, isRepaired and hasAborts',
      is_awaited: 'A saga waits for the report of this job',
      turn_runs: 'Runs that its key has had in its current turn',
      extra_runs: 'Runs that used no attempt, and continue the backoff',
      aborted_runs: 'Runs that a stop has aborted',
    },
  ],
  inbox_done: [
    'Finished messages, until retention deletes them',
    {
      seq,
      ended_at: 'When it finished',
      payload_deleted: 'Only its identity is left',
      result: 'The result of a job',
      moved_to: 'Id of the copy that was forwarded to another group, or that runs it again',
      is_cancelled: 'The application cancelled the job',
      result_version: 'Contract version of the handler that returned the result',
      due_at: 'When its last attempt was due, unless at once',
      attempts: 'Attempts since the last redrive',
      run_ms: 'Duration of the last attempt',
      rerun_id: 'The latest rerun that has copied it',
      failures: 'The last 20 failures before its success',
    },
  ],
  inbox_dead: [
    'Dead letters, until they are redriven or purged',
    {
      seq,
      ended_at: 'When it became a dead letter',
      attempts: 'Attempts used',
      blocks: 'Whether it stops its ordering key',
      lane,
      category: 'Category of the last failure',
      code: 'Code of the last failure',
      first_failure_at: firstFailure,
      failures,
      parent_id: 'The workflow that waits until it is redriven or purged',
    },
  ],
  inbox_failure: [
    'The history of former dead letters',
    {
      removed_at: 'When it was redriven or purged',
      seq: 'Its row in inbox_message, which may be gone',
      ended_at: 'When it became a dead letter',
      id: 'Message id',
      contract_name: contract,
      group_name: group,
      code: 'Code of the last failure',
      failures,
    },
  ],
  inbox_lane: [
    'Scan positions of busy ordering keys, which spare a lease their dead index entries',
    {
      lane: 'As in inbox_queue',
      generation: 'Lease generation of the latest run',
      run_from: 'First row of that run',
      run_to: 'Last row of that run',
      safe_from: 'The key has no row below this, and none can commit there',
      pending_from: 'The next safe_from, once all transactions before pending_xid have ended',
      pending_xid: 'The transaction that set pending_from',
      used_at: 'Time of the latest run',
    },
  ],
  inbox_tenant: [
    'Counters for tenantLimits. A tenant without a row has all its slots and tokens',
    {
      ...bucket,
      tenant: 'Tenant id',
      refill_seconds: 'Time in which an empty bucket fills',
      held_until: 'When the last hold of the tenant ends',
      provisional_seconds: 'How long after counted_at the tenant was last charged while its plan was unknown',
      provisional_tokens: 'What a full bucket would have lacked after that charge',
    },
  ],
  group_limit: [
    'Counters for globalConcurrency and rateLimit',
    {
      axis,
      ...bucket,
      next_turn_at: 'Used only by packages of version 9',
      held_until: 'When the last hold ends',
      calls: 'Counts the calls of tickets, so that two processes do not call for the same slots and tokens',
    },
  ],
  owner: [
    'Lease owners with a connection of their own, whose end shows that they have died',
    {
      session: 'The advisory lock that the connection holds',
      missed_at: 'Since when that lock is missing',
      owner: 'As in inbox_queue',
      timeout: 'How long it may be missing',
      server_started_at: 'The run of the server in which it registered',
    },
  ],
  chore: [
    'Periodic work that one instance does for all',
    {
      id: 'The axis, and a digest of the name',
      holder: 'Who ran it last',
      started_at: 'The start of that run',
      held_until: 'When another instance may take over',
      result: 'The result of the last successful run',
      result_at: 'The start of that run',
    },
  ],
  sleeper: [
    'Idle processors that want a notification, and cached queue statistics',
    {
      id: 'The processor or the statistics',
      axis: 'inbox, outbox or statistics',
      expires_at: 'When the row stops counting',
      contracts: 'Contracts that it waits for; null means all',
      tenants: 'Tenants that it waits for; null means all',
      group_name: group,
      statistics: 'The cached counts',
    },
  ],
  dedup: [
    'Keys of consumers without an inbox',
    {
      generation: 'Fencing token of the claim',
      expires_at: 'End of the claim; null once completed',
      ended_at: 'When it was completed',
      key: 'Identifies the message and its consumer',
    },
  ],
  timer: [
    'Pending and recently fired timers, and the triggers that are yet to be merged into them',
    {
      due_at: 'When it fires',
      fired_at: 'Null while pending; infinity if it recurs',
      tenant,
      contract_name: contract,
      key: 'The key that the application chose; random for a trigger',
      message: 'The message without its payload, as JSON',
      body: 'Its payload',
      set_at: 'Orders timers with the same due time',
      firing_id: 'Its last row in timer_firing',
      deadline_at: 'The latest due time of a debounced timer',
      is_unique: 'Further triggers join it instead of replacing it',
      recurrence: 'The rule of a recurring timer',
      tick_ms: 'Its next tick, in milliseconds since the epoch',
      message_id: 'Id of the message',
      trigger_key: 'For a trigger, the key of its timer',
      joins_id: 'For a trigger, the id in its receipt, if that is not its own',
      is_job: 'For a trigger, whether its id has to lead to the job that it joins',
      skips_overlap: 'A tick is omitted while the previous one is unfinished',
      tick_ids: 'Ids of the inbox messages of its previous tick',
      written_by: 'Id of the transaction that last wrote it as pending',
    },
  ],
  timer_firing: [
    'Fired timers whose handler has not started. The handler deletes the row and a cancel marks it; its lock decides between them',
    {
      id: 'The timerId of the messages',
      fired_at: 'When it fired',
      is_cancelled: 'The handler must not run',
      owner: 'Hash of the timer, if it can have several firings at once',
      row_ids: 'Ids of its inbox messages',
      timer_name: 'Key, contract and tenant of its timer, whose triggers are merged before it starts',
    },
  ],
  timer_call: [
    "The outcomes of handlers' timer calls, so that a retry does not repeat them. Other rows reserve the derived id of a timer, or record that the job of an id has joined another, or was cancelled before it fired",
    {
      id: 'Derived from the handled message and the timer',
      called_at:
        'Time of the first call; for a reserved id, the due time. Advanced while the sender can repeat the call',
      message_id: 'The message that it scheduled',
      outcome: 'What it returned',
      rerun_position:
        'For a call in a rerun, and for the last change that a rerun has made to a timer: the seq of the original message',
      sender_id: 'The message whose handler has made the call',
      first_called_at: 'Time of the first call, if called_at has been advanced',
    },
  ],
  schedule: [
    'Cron schedules. During a deployment, a name can have two expressions',
    {
      name: 'Name of the schedule',
      expression: 'Cron expression and time zone',
      next_at: 'The next tick',
      last_at: 'The last tick that wrote a message',
      checked_at: 'An instance has followed the expression until this time',
      requested_at: 'When an operator last asked for an extra message',
      outcome: 'What the last ticks did',
    },
  ],
  ...sagaTables(tenant),
  ...stepTables,
  service: [
    'The service that owns this schema',
    { is_owner: 'Always true, so that there is one row at most', name: 'Service name' },
  ],
  ...partitionTables,
  subscription: [
    'The contracts that each handler group gets',
    {
      contract_name: contract,
      group_name: 'Handler group',
      moved_from: 'The group that the handler has left',
      added_at: 'When it was added',
    },
  ],
  lineage: [
    'Keeps message ids stable when a handler moves between groups',
    {
      contract_name: contract,
      group_name: 'A present or former group of the handler',
      lineage: 'The name from which its ids are derived',
    },
  ],
  stream_note: [
    'Facts that the instances of a service share: what they observe on the broker, their retention settings and their contract versions',
    {
      stream: 'What the fact is about, such as a stream or queue',
      fact: 'Name of the fact',
      value: 'Its value or count',
      noted_at: 'Time of the last write',
      actor: 'Who acknowledged an alarm',
      reason: 'The reason that was given',
    },
  ],
  instance: [
    'Running buses',
    {
      id: 'Random id of the bus',
      profile: 'Its groups, contracts and state',
      role_name: 'Its database role',
      seen_at: 'Its last renewal',
      expires_at: 'When it counts as gone',
    },
  ],
  control: [
    'Pauses and resumes. The last row of a group is its state',
    {
      id: 'Order of the changes',
      at: 'Time of the change',
      group_name: 'Handler group; empty for the whole service',
      state: 'paused or running',
      publishing: 'For a contract, whether relays pause or continue; null means pause',
      actor,
      reason,
    },
  ],
  limit_change: [
    'Limits that operators have set at run time. The last row of a group is in effect',
    {
      id: 'Order of the changes',
      at: 'Time of the change',
      group_name: 'Handler group',
      override: 'The limits that replace those in the code; null after a reset',
      actor,
      reason,
    },
  ],
  ...claimComments,
  action: [
    "Audit of operators' changes",
    {
      at: 'Time of the change',
      id: 'Shared by the batches of one action',
      action: 'Kind of change',
      axis,
      actor,
      reason,
      subject: 'What was selected',
      message_ids: 'The affected messages',
      erasure: 'For an erasure, a hash of its selection',
      trail: 'The ids to which that selection led before its links were erased',
      rerun_id: 'Set for a rerun, which earlier packages list as runNow',
      signal: 'The contract of a signal that an operator has sent, which earlier packages list as runNow',
      effects: 'For each effect, the number of selected messages and of their relatives',
    },
  ],
  ...repairTables({ actor, reason }),
  ...historyTables({ axis, group }),
  migration: [
    'Applied migrations',
    {
      version: 'Schema version',
      name: 'Summary',
      applied_at: 'When it was applied',
      manifest: 'Definitions of its objects, for validate()',
      oldest: 'The oldest version whose packages work with it',
    },
  ],
  citus_marker: ['Always empty. A write to it makes Citus use two-phase commit', { id: 'Unused' }],
}
