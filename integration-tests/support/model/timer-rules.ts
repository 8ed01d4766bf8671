/* The rules of timers and schedules. This file must import nothing from the packages. */
import { isBefore, isCertain, toleranceMs, type Facts } from './facts.ts'
import { triggerKeys } from './history.ts'
import type { Call, Journal, Run } from './journal.ts'

export const maxWaitMs = 8000
export const everyMs = 15_000

const byService = (calls: readonly Call[], key: string) =>
  Map.groupBy(
    calls.filter((call) => call.key === key),
    ({ service }) => service,
  )

/** `scheduled` adds a run, `rescheduled` replaces one and `cancelled` takes one away. Repeated calls change nothing. */
export function* timers(
  { runs, deadLetters, isCalm, isExact }: Journal,
  { firsts, byLabel, dueTo, effectsOf }: Facts,
) {
  const startOf = (call: Call): number => runs.find(({ label }) => label === call.label)?.start ?? Infinity
  const hasRun = (call: Call): boolean => startOf(call) < Infinity
  const timerCalls = firsts.filter(({ contract }) => contract === 'timer')
  for (const call of timerCalls.filter(hasRun))
    for (const subscriber of dueTo(call))
      if (effectsOf(call.label, subscriber).length === 0)
        yield `${call.label} started, but ${subscriber.name} never handled it`
  // The answer to a trigger is only a forecast.
  const exact = timerCalls.filter(({ key = '' }) => !triggerKeys.includes(key))
  for (const [name, calls] of Map.groupBy(exact, ({ service, key }) => `${String(key)} of ${service}`)) {
    const isUncertain = (call: Call): boolean =>
      call.answer === undefined ||
      // If the postponement was lost in a crash, the next run is a retry.
      (!isCalm && call.label.includes('round')) ||
      (byLabel.get(call.label)?.[1]?.start ?? Infinity) < call.end
    if (calls.some(isUncertain)) continue
    const count = (answer: string): number => calls.filter((call) => call.answer === answer).length
    const ended = calls.filter(
      (call) => hasRun(call) || deadLetters.some(({ label }) => label === call.label),
    )
    yield (
      ended.length !== count('scheduled') - count('cancelled') &&
      `timer ${name} ran ${String(ended.length)} times after ${calls.map(({ answer }) => answer).join(', ')}`
    )
    for (const [index, call] of calls.entries()) {
      const set = calls[index - 1]
      if (set?.method !== 'schedule' || !isBefore(set, call)) continue
      const others = calls.filter((other) => other !== set && other !== call)
      if (!others.every((other) => isBefore(other, set) || isBefore(call, other))) continue
      const isWrong = {
        cancelled: hasRun(set),
        rescheduled: hasRun(set),
        notFound: true,
        // A handler that is starting during the call can be observed just after it.
        alreadyStarted: isExact && runs.every((run) => run.label !== set.label || run.timeMs > call.endMs),
      }[call.answer ?? '']
      if (isWrong) yield `${call.label} answered ${String(call.answer)} for ${set.label}, which was untrue`
    }
  }
}

/** Ticks are written on time. A gap exceeds the longest period only if the expression changed, and no instance ran at its tick. */
export function* ticks({ runs, isExact, schedules }: Journal) {
  const lacksTick = (service: string, after: number, before: number): boolean => {
    if (before - after <= 30_000) return false
    const running = [...schedules.values()].filter(
      (one) => one.service === service && one.fromMs < before && one.untilMs >= after,
    )
    return (
      new Set(running.map(({ periodMs }) => periodMs)).size < 2 ||
      running.some(
        ({ periodMs, fromMs, untilMs }) =>
          (Math.floor(Math.max(after, fromMs) / periodMs) + 1) * periodMs < Math.min(before, untilMs),
      )
    )
  }
  const all = runs.filter(({ label }) => isExact && label.startsWith('tick '))
  const timeOf = ({ label }: Run): number => Number(label.split(' ')[1]) * 1000
  for (const [{ name, service, movedAt }, own] of Map.groupBy(all, ({ subscriber }) => subscriber))
    for (const [index, run] of own.sort((a, b) => timeOf(a) - timeOf(b)).entries()) {
      yield (
        lacksTick(service, timeOf(own[index - 1] ?? run), timeOf(run)) &&
        `${name} lost the tick before ${run.label}`
      )
      if (run.start < movedAt && run.storedMs - timeOf(run) > 20_000) yield `${name} got ${run.label} late`
    }
}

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
