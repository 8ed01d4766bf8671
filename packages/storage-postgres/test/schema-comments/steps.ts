/** The comments on the tables of workflows. */
export const stepTables: Record<string, [table: string, columns: Record<string, string>]> = {
  inbox_step: [
    'The steps and signals of workflows. The times of steps are by the clock of the bus',
    {
      id: 'Id of the message',
      started_at: 'When it began, or the signal was sent',
      ended_at: 'Null while it waits, or if it has failed',
      due_at: 'The end of a sleep, the deadline of its children, or the time of its next attempt',
      position:
        'Orders the steps by their last write, and the signals by their commit. For a correction, the number of corrections',
      has_failures: 'Whether a redrive reopens it',
      kind: 'step, sleep, children, signal or correction',
      name: 'Given by the handler; empty for the row of the job itself, which is of kind correction, and a UUID for a signal',
      children: 'Ids of its child jobs',
      value: 'Its value, its error or the ends of its children, as JSON that may be encrypted',
      writer: 'The kind of handler that wrote it: workflow or resumable',
      attempts: 'The attempts that its work has used',
      failure_code: 'The code of its last failed attempt',
      signals: 'The names of the signals that end this sleep, or the name of this signal',
      attempt_log:
        'The times, failure codes and error texts of its last attempts, unless the first has succeeded',
      received:
        'The position of the signal that it has received. A signal that an operator has discarded has its own',
      follows: 'The step whose outcome the handler had got last when it began',
      rewind:
        'For a correction: the steps that an operator has made run again, with the choices for each, as JSON',
      must_finish:
        'Whether its children continue while their parent cleans up. False for a signal that may stay unreceived',
      lifetime:
        'For the row with the empty name: a copy of inbox_queue.lifetime, for a redrive, move or rerun',
      value_version:
        'For the row with the empty name: the contract version of the accepted payload, which is its value',
      value_types:
        'The parts of the value that stand for dates and other types that JSON lacks, as JSON. It may be encrypted',
    },
  ],
  inbox_output: [
    'The output of jobs',
    {
      id: 'Id of the message',
      position: 'Numbers the entries of a job',
      size: 'The bytes of its values before their encryption',
      step: 'The name of its step; empty in a plain job',
      value: 'Its values as a JSON array, which may be encrypted. Null for the reset of its step',
    },
  ],
  inbox_job_key: [
    'The business keys of the jobs of workflows, and of the events that have not reached their jobs yet',
    {
      id: 'Id of the message',
      name: 'Digest of the key; all zeros for a message without keys',
      scope: 'Digest of the workflow and the tenant',
      origin: 'The same for the copies of one message, so that an event spares the job that it has started',
      position: 'The seq of the message, or of the message that it replaces',
      cancelled_by: 'For a job: the id of the first event that has asked for its cancellation',
      role: 'job, cancel or signal',
    },
  ],
  inbox_ticket: [
    'Steps that wait for the limits of a group, or use its slots',
    {
      seq: 'The job in inbox_queue',
      generation: 'Set while the step runs: the lease of its job, without which it has no slot',
      reserved_until:
        'Set once its job has been woken. Until then, lease calls leave it a slot and its tokens',
      cost: 'Its tokens',
      position: 'Orders the tickets of one job',
      priority: 'That of its job',
      has_group_slot: 'Whether the running step counts towards globalConcurrency',
      has_key_slot: 'Whether it counts towards the concurrency of its key',
      step: 'The name of the step',
      group_name: 'The limiting group; empty for the default group',
      job_group: 'The group in which its job needs a lease',
      limit_key: 'Its limitKey or tenant; empty without one',
    },
  ],
  inbox_wake_up: [
    'Jobs that got a signal, or whose child has ended. The next lease of their group checks if they can continue',
    {
      group_name: 'Handler group; empty for the default group',
      id: 'Id of the job',
      nonce: 'Keeps concurrent writers apart',
      is_forced: 'Whether the job becomes due whatever its steps are',
      written_by: 'Id of its transaction, which is its place for scans',
    },
  ],
}

/** The comments on the columns of a message that are about its steps. */
export const stepColumns: Record<string, string> = {
  step_name: 'Its current step, as its last run has recorded it',
  step_activity: 'What that step does: running, retry, sleep, signal, children, failed or failedFinally',
  step_until: 'When that wait ends at the latest',
  step_writer: 'The writer of its last step. Once a workflow has opened it, workflow for good',
  closed_signals: 'The names of the signals that it refuses, by the step that has closed them',
  running_steps: 'While step_activity is running: the names and starts of all running steps, as JSON',
  has_output: 'Whether it may have rows in inbox_output',
}
