/*
 * What an operator types for each command of the CLI, without its name. A line with `$ID`, `$KEY` or `$FILE` is typed once for each
 * order of `paid-orders.ts`. A new command needs an entry here.
 */

interface Typed {
  /** Lines that change no order. All of these meet the same orders. */
  readonly reads?: readonly string[]
  /** Lines that can change orders. Each meets new orders, and gets a reason. */
  readonly changes?: readonly string[]
  /** Lines that may be refused, because the shop has no such timer, saga, broker, partition or file. */
  readonly unrelated?: readonly string[]
}

export const typedCommands: Readonly<Record<string, Typed>> = {
  status: { reads: [''] },
  doctor: { reads: [''] },
  find: { reads: ['$KEY'] },
  trace: { reads: ['$ID'] },
  show: { reads: ['$ID'] },
  payload: { reads: ['$ID'] },
  messages: {
    reads: ['', '$ID', '--state dead-letter', '--state cancelled', '--why step-retry', '--count-by step'],
  },
  'held-keys': { reads: [''] },
  'blocked-keys': { reads: ['--key $KEY'] },
  groups: { reads: [''] },
  workers: { reads: [''] },
  versions: { reads: [''] },
  'encryption-keys': { reads: [''] },
  timers: { reads: ['$KEY'] },
  schedules: { reads: [''] },
  sagas: { reads: ['$KEY'] },
  'show-saga': { unrelated: ['$KEY'] },
  history: { reads: [''] },
  failures: { reads: [''] },
  audit: { reads: ['--ids'] },
  'run-now': { changes: ['$ID'] },
  cancel: { changes: ['$ID', '$ID --no-cleanup'] },
  skip: { changes: ['$ID'] },
  rerun: {
    changes: [
      '$ID --send-nothing',
      '$ID --from-step charge',
      '$ID --from-step reserve --renew reserve --send-nothing',
    ],
  },
  purge: { changes: ['$ID'] },
  erase: { changes: ['--key $KEY --follow-ups', '--message $ID --cancel-unfinished', '--tenant acme'] },
  correct: { changes: ['$ID --file $FILE --redrive'] },
  signal: { changes: ['$ID --signal packed --signal-version 1 --file $FILE'] },
  send: { changes: ['checkout --file $FILE --tenant acme --key $KEY'] },
  'move-timer': { unrelated: ['$KEY --to now --reason asked'] },
  'cancel-timer': { unrelated: ['$KEY --reason asked'] },
  'end-saga': { unrelated: ['$KEY --reason asked'] },
  'run-schedule': { unrelated: ['checkout --reason asked'] },
  unsubscribe: { unrelated: ['checkout --reason asked'] },
  acknowledge: { reads: ['--all --reason asked'] },
  pause: { changes: ['--all'] },
  resume: { reads: ['--all --reason asked'] },
  'set-limits': { reads: ['default --concurrency 20 --reason asked'] },
  'reset-limits': { reads: ['default --reason asked'] },
  redrive: { changes: ['$ID'] },
  migrate: { reads: [''] },
  'dead-letters groups': { reads: [''] },
  'dead-letters list': { reads: ['$ID'] },
  'dead-letters show': { reads: ['$ID'] },
  'dead-letters redrive': { changes: ['--key $KEY'] },
  'dead-letters purge': { changes: ['$ID'] },
  replay: { reads: ['--dry-run'] },
  'partitions split': { unrelated: ['home copy --reason asked'] },
  'partitions forget': { unrelated: ['home acme --reason asked'] },
  'partitions remove': { unrelated: ['home --reason asked'] },
  'transport queues': { unrelated: [''] },
  'transport purge': { unrelated: ['shop --reason asked'] },
  'transport remove': { unrelated: ['shop --reason asked'] },
  'transport audit': { unrelated: [''] },
  'transport migrate': { unrelated: [''] },
  verify: { unrelated: [''] },
  // It serves until it is stopped, and its pages have tests of their own.
  console: { reads: ['--help'] },
  contracts: { unrelated: ['missing.json'] },
  'check-workflows': { unrelated: ['./missing.js'] },
}
