/* What the manual promises for the steps of workflows. This file must import nothing from the packages. */
import type { Journal } from '../journal.ts'
import { bookings, callMs, fareLimit, holdMs, hotelConcurrency, legs, napMs } from './journal.ts'

const effectsOf = ({ trips, committed }: Journal, label: string, names: readonly string[]) =>
  trips.writes.filter((one) => one.label === label && names.includes(one.name) && committed.has(one.step))

/** A step has one value in all runs and releases. A transactional one commits once, with its send and that value. */
function* stepsOnce(journal: Journal) {
  const { sent, values, finished, hasChanged } = journal.trips
  for (const { label, name, value } of values) {
    const first = values.find((one) => one.label === label && one.name === name)
    yield value !== first?.value && `${name} of ${label} returned different values`
    if (bookings.includes(name))
      yield (
        effectsOf(journal, label, [name])[0]?.step !== value &&
        `${name} of ${label} returned an uncommitted value`
      )
  }
  const wasHeld = journal.warnings.some(({ text }) => text.includes('workflow has changed'))
  yield wasHeld && !hasChanged && 'a job of an unchanged workflow was held'
  for (const { label, cancelledAt } of sent) {
    yield cancelledAt === undefined && !finished.has(label) && `${label} never finished`
    for (const name of [...bookings, ...legs])
      yield effectsOf(journal, label, [name]).length > 1 && `${name} of ${label} took effect twice`
    yield (
      effectsOf(journal, label, bookings).length !== effectsOf(journal, label, ['receipt']).length &&
      `${label} has not one receipt for each booking`
    )
  }
}

/** No sleep ends early, and a parent gets the results of its children in their order. */
function* stepWaits({ trips: { naps, values } }: Journal) {
  for (const [label, { fromMs, untilMs = Infinity }] of naps)
    yield untilMs - fromMs < napMs && `${label} woke early`
  for (const { label, name, value } of values)
    if (name === 'legs') yield value !== legs.join() && `the children of ${label} returned ${String(value)}`
}

/** A parent that this process has woken for its children goes on only after each of them has taken effect. */
function* localWakeUps(journal: Journal) {
  for (const { label, step } of journal.trips.stays)
    for (const name of legs)
      yield (
        !effectsOf(journal, label, [name]).some((one) => one.step < step) &&
        `${label} went on before its child ${name}`
      )
}

/** After a cancellation, neither a step nor a child takes effect. */
function* cancelledParents(journal: Journal) {
  for (const { label, cancelledAt } of journal.trips.sent)
    if (cancelledAt !== undefined)
      for (const { step, name } of effectsOf(journal, label, [...bookings, ...legs]))
        yield step > cancelledAt && `${name} of ${label} took effect after the cancellation`
}

/** An interruption of a step reaches no `catch`, and a stop uses no attempt. */
function* interruptedSteps({ trips: { visas } }: Journal) {
  for (const [index, { label, attempt, end }] of visas.entries()) {
    if (end === 'caught') yield `${label} has caught an interruption`
    const next = visas.slice(index + 1).find((one) => one.label === label)
    if (end === 'stopped') yield next?.attempt !== attempt && `a stop has used an attempt of ${label}`
  }
}

/** Each reader ends with the whole output of the attempt whose value the step has, and with nothing else. */
function* stepOutput({ trips: { outputs, values } }: Journal) {
  for (const { label, steps } of outputs)
    for (const { name, value } of values.filter((one) => one.label === label))
      if (name === 'quote' || bookings.includes(name))
        yield (
          steps.get(name)?.join() !== `${String(value)},end` &&
          `${name} of ${label} has the output ${String(steps.get(name))}`
        )
}

/** No period has more than `max + burst` attempts. A fault can delay an attempt that already has its token. */
function* stepRates({ trips: { quotes }, isCalm }: Journal) {
  if (!isCalm) return
  const { max, perMs, burst } = fareLimit
  for (const { service, atMs } of quotes) {
    const { length } = quotes.filter(
      (one) => one.service === service && one.atMs >= atMs && one.atMs < atMs + perMs,
    )
    yield length > max + burst && `${String(length)} quotes of ${service} began in one period`
  }
}

/** Steps keep to the concurrency of their group and key. An operator's lower limit applies after three seconds. */
function* stepSlots({ trips: { calls, limitChanges }, isCalm }: Journal) {
  if (!isCalm) return
  for (const call of calls) {
    const { service, key, fromMs } = call
    const running = calls
      .slice(0, calls.indexOf(call) + 1)
      .filter((one) => one.service === service && (one.untilMs ?? one.fromMs + callMs) > fromMs)
    const change = limitChanges.findLast((one) => one.service === service && one.fromMs <= fromMs)
    const limit = change?.isLowered === true && change.untilMs + 3000 < fromMs ? 1 : hotelConcurrency
    yield (
      running.length > limit &&
      `${String(running.length)} steps of ${service} ran under a limit of ${String(limit)}`
    )
    yield running.filter((one) => one.key === key).length > 1 && `two steps of the key ${key} ran together`
  }
}

/** No step starts during the hold of its group or key, whatever happens to the limits. A step may start while the hold is being stored. */
function* stepHolds({ trips: { calls, holds }, isCalm, isInstant }: Journal) {
  for (const { service, key, fromMs } of isCalm ? holds : [])
    for (const call of calls.filter(
      (one) => one.service === service && one.fromMs > fromMs + (isInstant ? 0 : 1000),
    ))
      yield (
        call.key === (key ?? call.key) &&
        call.fromMs < fromMs + holdMs &&
        `a step of ${call.key} started ${String(call.fromMs - fromMs)} ms into a hold`
      )
}

/** Under any fault, each job with limited steps finishes, and leaves no ticket. */
function* stepTurns({ trips: { surveys, finished, ticketsLeft } }: Journal) {
  for (const label of surveys) yield !finished.has(label) && `${label} never finished`
  for (const count of ticketsLeft) yield count > 0 && `${String(count)} tickets were left`
}

export const tripRules = {
  stepOutput,
  stepRates,
  stepSlots,
  stepHolds,
  stepTurns,
  interruptedSteps,
  stepsOnce,
  stepWaits,
  localWakeUps,
  cancelledParents,
}
