/* The rules for work that competes for locks, connections and slots. This file must import nothing from the packages. */
import type { Facts } from './facts.ts'
import type { Journal } from './journal.ts'

/** The default of a worker. */
const concurrency = 8
/** `max_locks_per_transaction` times `max_connections` on a default server. */
const lockTableSize = 6400

/** Work that shares no key, row or limit with blocked work keeps running: it ends while the blocker is still held. */
export function* isolation({ unrelated, calls }: Journal, { effective }: Facts) {
  for (const { label, end } of unrelated)
    for (const call of calls.filter((one) => one.label.startsWith(`${label}.`)))
      yield (
        !effective.some((run) => run.label === call.label && run.end < end) &&
        `the ${call.contract} ${call.label} waited for blocked work`
      )
}

/** Without a fault or a stop, a handler keeps its lease however long it runs. */
export function* renewals({ runs, batches, isCalm }: Journal) {
  for (const { label, messageId, start, end, isAborted = false } of isCalm ? runs : []) {
    const isLeasedAgain = batches.some(
      (one) => one.start > start && one.end < end && one.messageIds.includes(messageId),
    )
    yield (isAborted || isLeasedAgain) && `${label} lost its lease`
  }
}

/** Beside slow jobs of low priority, an urgent one starts before the slots of a worker have been refilled three times. */
export function* urgency({ calls, runs }: Journal) {
  for (const { label, end } of calls.filter((call) => call.label.includes('urgent'))) {
    const own = runs.find((run) => run.label === label)?.start ?? Infinity
    const passed = runs.filter((run) => run.label.includes('bulk') && run.start > end && run.start < own)
    yield passed.length >= 3 * concurrency && `${String(passed.length)} slow jobs started before ${label}`
  }
}

/** A key does not wait for the newer backlog once per message: it ends before that backlog has been renewed four times. */
export function* seniority({ runs }: Journal) {
  const own = runs.filter(({ label }) => label.includes('steady'))
  const last = own.findLast(({ label }) => label.includes('steady.0.'))
  if (last)
    yield (
      own.some(({ label, start }) => label.split('>').length > 5 && start < last.start) &&
      `${last.label} waited for the newer backlog more than four times`
    )
}

/** As many transactions as a worker runs by default fit into the lock table of a default server. */
export function* lockTable({ lockCounts }: Journal) {
  for (const { label, locks } of lockCounts)
    yield locks * concurrency > lockTableSize && `the transaction of ${label} held ${String(locks)} locks`
}

/** If requests lock rows in order and each message locks one, a shared commit causes at most one deadlock. */
export function* deadlocks({ orderedRequests }: Journal) {
  const victims = orderedRequests.filter(({ isVictim }) => isVictim).map(({ label }) => label)
  if (orderedRequests.length > 1) yield victims.length > 1 && `${victims.join(' and ')} ended in deadlocks`
}

/** On average, a lease call reads less than half of a backlog that cannot run. Sweeps may read it twice a second. */
export function* rereads({ flood, rowsRead }: Journal) {
  if (flood === undefined || rowsRead === undefined) return
  const times = Math.round(rowsRead / flood.rows)
  yield (
    times > flood.leaseCalls / 2 + flood.ms / 500 &&
    `${String(flood.leaseCalls)} lease calls read a backlog ${String(times)} times`
  )
}

/** The store wakes the next message of a key without its repair pass. */
export function* wakeUps({ repairs, calls }: Journal) {
  const keys = calls.flatMap(({ key }) => key ?? [])
  if (repairs !== undefined && (repairs > 0 || new Set(keys).size < keys.length))
    yield repairs > 0 && `the repair pass had to wake ${String(repairs)} keys`
}
