/* The rules of debounced, unique and recurring timers. Each kind has one key, named after it. */
import { isBefore, type Facts } from './facts.ts'
import type { Call, Journal, Run } from './journal.ts'

export const maxWaitMs = 8000
export const everyMs = 15_000

const byService = (calls: readonly Call[], key: string) =>
  Map.groupBy(
    calls.filter((call) => call.key === key),
    ({ service }) => service,
  )
/** If a postponement is lost in a crash, the calls of the next run count as repeats. */
const isCertain = ({ answer, label }: Call, isCalm: boolean): boolean =>
  answer !== undefined && (isCalm || !label.includes('round'))

/** A debounced timer is never due later than the maximum wait after the call that created it. */
export function* maxWait({ pendingTimers }: Journal, { firsts }: Facts) {
  for (const [service, calls] of byService(firsts, 'debounce'))
    for (const { step, dueMs } of pendingTimers.filter(
      (one) => one.service === service && one.key === 'debounce',
    )) {
      const created = calls.filter(({ answer, start }) => answer === 'scheduled' && start < step)
      yield (
        created.every(({ endMs }) => dueMs > endMs + maxWaitMs) &&
        `the timer of ${String(created.at(-1)?.label)} was moved past its maximum wait`
      )
    }
}

/** A run follows each trigger, at most one job waits, and the jobs of a handler do not overlap. */
export function* unique({ runs, isCalm, isExact }: Journal, { firsts }: Facts) {
  for (const calls of byService(firsts, 'unique').values()) {
    const own = runs.filter((run) => calls.some(({ label }) => label === run.label))
    for (const call of calls)
      if (isCertain(call, isCalm))
        yield !own.some(({ start }) => start > call.start) && `the trigger ${call.label} was lost`
    if (!isCalm) continue
    const jobs = calls.filter(({ answer }) => isExact && answer === 'scheduled')
    for (const { label, end, endMs } of jobs) {
      const hasStarted = (job: Call): boolean =>
        own.some((run) => run.label === job.label && run.timeMs <= endMs)
      if (jobs.some((job) => job.end < end && !hasStarted(job))) yield `${label} became a second waiting job`
    }
    for (const { label, subscriber, start } of own.filter((run) => run.start < run.subscriber.movedAt))
      if (own.some((run) => run.subscriber === subscriber && run.start < start && start < run.end))
        yield `${label} started during another run`
  }
}

/** A committed series ticks without gaps until it is replaced or cancelled, and no tick starts after a cancel. */
export function* series({ runs, isCalm, isExact, remainingSeries }: Journal, { firsts }: Facts) {
  const ticks = Map.groupBy(
    runs.filter(({ label }) => label.includes('@')),
    ({ label }) => label.split('@')[0],
  )
  const timeOf = ({ label }: Run): number => Date.parse(label.split('@')[1] ?? '')
  for (const [label, own] of ticks) {
    if (!firsts.some((call) => call.label === label)) yield `${String(label)} ticked, but was never committed`
    const times = [...new Set(own.map(timeOf))].sort((a, b) => a - b)
    const isCancelled = firsts.some(({ key, method }) => key === 'series' && method === 'cancel')
    if (isExact && !isCancelled && times.some((time, index) => time !== Number(times[0]) + index * everyMs))
      yield `${String(label)} lost a tick`
  }
  for (const [service, calls] of byService(firsts, 'series')) {
    const last = calls.find((call) => calls.every((other) => other === call || isBefore(other, call)))
    if (last && isCertain(last, isCalm))
      yield (last.method === 'schedule') !== remainingSeries.has(service) && `${last.label} did not last`
    for (const cancel of calls.filter(({ answer }) => isExact && answer === 'cancelled'))
      for (const set of calls.filter((call) => isBefore(call, cancel)))
        for (const [label, same] of Map.groupBy(ticks.get(set.label) ?? [], (run) => run.label))
          if (same.every(({ timeMs }) => timeMs > cancel.endMs))
            yield `${label} started after ${cancel.label}`
  }
}
