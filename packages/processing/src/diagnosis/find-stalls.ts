import type { Axis, MessageSummary, WorkLists } from '@litebus/core/adapter'
import { scheduleStateOf } from './schedule-state.ts'
import { holdsOf, overdueMs, standstillMs, type Situation } from './situation.ts'
import { reasonOf } from './wait-reason.ts'

/** Every cause of a stall. */
export const stallCauses: readonly Stall['cause'][] = [
  'blocked',
  'paused',
  'noWorker',
  'noHandler',
  'noBroker',
  'noKey',
  'saga',
  'limited',
  'unclaimed',
  'running',
  'timers',
  'schedule',
]

/** Work that is due, and not expected to finish without help. */
export interface Stall {
  /** For messages, the `detail` of their reason, or else its `code`. A held wait of a workflow counts as `timers`. */
  readonly cause:
    | 'blocked'
    | 'paused'
    | 'noWorker'
    | 'noHandler'
    | 'noBroker'
    | 'noKey'
    | 'saga'
    | 'limited'
    | 'unclaimed'
    | 'running'
    | 'timers'
    | 'schedule'
  /** What is wrong. */
  readonly problem: string
  /** What to do. */
  readonly remedy: string
  /** The message that has waited longest, of one group and contract version. */
  readonly message?: MessageSummary
  /** For `noHandler`: whether the group handles another version of the contract, and so cannot be unsubscribed. */
  readonly handlesOtherVersion?: boolean
  /** For `noKey`, the missing key. */
  readonly encryptionKey?: string
  /** The name of the schedule. */
  readonly schedule?: string
}

/** The member `stall` of the finding that reports a stall. A missing worker is reported for its group, and not for a message. */
export function nameOfStall({
  cause,
  message,
  schedule = '',
}: {
  readonly cause: Stall['cause']
  readonly message?: Pick<MessageSummary, 'axis' | 'group'> & { readonly id?: string }
  readonly schedule?: string
}): string {
  if (message === undefined) return `${cause} ${schedule}`.trim()
  return `${message.axis} ${cause === 'noWorker' ? `group ${message.group}` : String(message.id)}`
}

/** Finds the stalled messages, timers and schedules of a service. */
export async function findStalls(work: WorkLists, situation: Situation): Promise<readonly Stall[]> {
  return [
    ...(await stalledMessages(work, 'inbox', situation)),
    ...(await stalledMessages(work, 'outbox', situation)),
    ...stalledTimers(situation),
    ...stalledSchedules(situation),
  ]
}

async function stalledMessages(work: WorkLists, axis: Axis, situation: Situation): Promise<Stall[]> {
  const heldWaits = situation.instances.flatMap((one) => one.heldWaits ?? [])
  const reports = situation.instances.flatMap(({ processors = [] }) =>
    processors.filter((one) => one.axis === axis),
  )
  const named = reports
    .flatMap(({ running, deferred = [], missingKeys = [] }) => [
      ...running.filter(({ elapsedMs }) => elapsedMs > standstillMs).map(({ id }) => id),
      ...deferred,
      ...missingKeys.map(({ messageId }) => messageId),
    ])
    .concat(axis === 'inbox' ? heldWaits.map(({ id }) => id) : [])
    .concat(reports.flatMap(holdsOf).map(({ id }) => id))
  const ids = [...new Set(named)].slice(0, 1000)
  const reported = ids.length === 0 ? [] : await work.browse(axis, { ids }, { limit: ids.length })
  /** The first stall of each subject, and the ids of all messages that share it. */
  const found = new Map<
    string,
    { readonly stall: Stall; readonly count: number; readonly alike: Set<string> }
  >()
  for (const item of [...(await work.front(axis)), ...reported.map((one) => ({ ...one.item, count: 1 }))]) {
    const reason = await reasonOf(item, situation)
    if (reason?.remedy === undefined) continue
    const { message, count } = item
    const isHeldWait = reason.hold !== undefined && reason.detail === undefined
    // Many postponed messages wait for the same thing.
    const subject = isHeldWait || reason.code === 'delayed' ? reason.text : message.id
    if (found.get(subject)?.alike.add(message.id) !== undefined) continue
    const stall: Stall = {
      cause: isHeldWait ? 'timers' : ((reason.detail ?? reason.code) as Stall['cause']),
      problem: `The ${axis} message ${message.id} (${message.contractName}, group ${message.group}) is stalled. ${reason.text}`,
      remedy: reason.remedy,
      message,
      ...(reason.handlesOtherVersion === true && { handlesOtherVersion: true }),
      ...(reason.encryptionKey !== undefined && { encryptionKey: reason.encryptionKey }),
    }
    found.set(subject, { stall, count, alike: new Set([message.id]) })
  }
  return [...found.values()].map(({ stall, count, alike }) => {
    const held = alike.size > 1 ? ` At least ${String(alike.size)} messages are held for this reason.` : ''
    const more = count > 1 ? ` At least ${String(count - 1)} more of this contract are waiting.` : ''
    return { ...stall, problem: stall.problem + held + more }
  })
}

function stalledTimers({ now, nextTimerAt = now, instances }: Situation): Stall[] {
  if (now - nextTimerAt <= overdueMs) return []
  const problem = `Timers have been due since ${new Date(nextTimerAt).toISOString()}.`
  return [
    instances.some(({ holdsTimers }) => holdsTimers === true)
      ? {
          cause: 'timers',
          problem: `${problem} They are held back until the messages that wait at the broker have been received.`,
          remedy:
            'Check whether receiving is paused or a partition is down, the connection to the broker, and the backlog of the queues.',
        }
      : { cause: 'timers', problem, remedy: 'Start an instance that has handlers, or check its logs.' },
  ]
}

function stalledSchedules(situation: Situation): Stall[] {
  const states = situation.schedules.map((row) => ({ ...row, state: scheduleStateOf(row, situation) }))
  const active = new Set(states.filter(({ state }) => state === 'active').map(({ name }) => name))
  return states.flatMap(({ name, state, nextAt, outcome = {} }) => {
    const stall = (problem: string, remedy: string): Stall[] => [
      { cause: 'schedule', schedule: name, problem: `The schedule ${name} ${problem}`, remedy },
    ]
    const { error, messageId = '', skippingSince = situation.now } = outcome
    if (state === 'failing')
      return stall(
        `cannot write its message: ${error?.text ?? ''}`,
        'Fix the error. The tick is retried until then.',
      )
    if (state === 'overdue' && !active.has(name))
      return stall(
        `has been due since ${new Date(nextAt).toISOString()}.`,
        'Start an instance that has it, or check its logs.',
      )
    if (state === 'skipping' && situation.now - skippingSince > standstillMs)
      return stall(
        `has skipped its ticks since ${new Date(skippingSince).toISOString()}, because its last message is unfinished.`,
        `Run the message ${messageId} now, or cancel it.`,
      )
    return []
  })
}
