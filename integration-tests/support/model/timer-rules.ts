/* The rules of the timing of debounced and recurring timers. */
import { isBefore, isCertain, toleranceMs, type Facts } from './facts.ts'
import type { Call, Journal, Run } from './journal.ts'

export const maxWaitMs = 8000
export const everyMs = 15_000

const byService = (calls: readonly Call[], key: string) =>
  Map.groupBy(
    calls.filter((call) => call.key === key),
    ({ service }) => service,
  )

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

/** With `overlap: 'skip'`, no tick is stored before the first run of the previous one has ended. */
export function* overlaps({ runs, isCalm, isInstant }: Journal, { firsts }: Facts) {
  for (const call of firsts.filter(({ skipsOverlap }) => isCalm && skipsOverlap)) {
    const own = runs.filter(
      ({ label, start, subscriber }) => label.startsWith(`${call.label}@`) && start < subscriber.movedAt,
    )
    const ticks = own.filter((run) => own.find(({ label }) => label === run.label) === run)
    for (const [index, { label, storedMs }] of ticks.slice(1).entries())
      yield storedMs + toleranceMs(isInstant) < Number(ticks[index]?.endedMs) && `${label} was not skipped`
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
    const skips = firsts.some((call) => call.label === label && call.skipsOverlap)
    if (
      isExact &&
      !skips &&
      !isCancelled &&
      times.some((time, index) => time !== Number(times[0]) + index * everyMs)
    )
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
