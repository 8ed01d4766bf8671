/* The rules of docs/concepts/guarantees.md. This file must import nothing from the packages. */
import { claimRules } from './claim-rules.ts'
import {
  deadlocks,
  isolation,
  lockTable,
  renewals,
  rereads,
  seniority,
  urgency,
  wakeUps,
} from './contention-rules.ts'
import { factsOf, isBefore, overlap, toleranceMs, visibleAt, type Facts } from './facts.ts'
import { incidentRules } from './incidents/rules.ts'
import { tripRules } from './trips/rules.ts'
import { cancellations, reactions, results } from './job-rules.ts'
import {
  maxAttempts,
  permanentCodes,
  rawRollbackCode,
  type Call,
  type Inspection,
  type Journal,
  type Run,
} from './journal.ts'
import { loanRules } from './loans/rules.ts'
import { sagas } from './saga-rules.ts'
import { maxWait, overlaps, series, ticks, timers } from './timer-rules.ts'
import { triggerRules } from './trigger-rules.ts'
import { workerRules } from './workers/rules.ts'

/** A rule yields a text for each violation, and `false` for each case that it has judged and found correct. */
const rules = {
  transactions,
  effects,
  identity,
  receipts,
  order,
  lastEffects,
  attempts,
  outages,
  turns,
  priorities,
  delays,
  backoffs,
  timers,
  maxWait,
  ...triggerRules,
  series,
  overlaps,
  ticks,
  concurrency,
  rates,
  pauses,
  changes,
  results,
  cancellations,
  reactions,
  sagas,
  ...loanRules,
  ...workerRules,
  ...incidentRules,
  ...tripRules,
  ...claimRules,
  isolation,
  renewals,
  urgency,
  seniority,
  lockTable,
  deadlocks,
  rereads,
  wakeUps,
  reasons,
  progress,
} satisfies Record<string, (journal: Journal, facts: Facts) => Iterable<string | false>>

export type RuleName = keyof typeof rules
export const ruleNames = Object.keys(rules) as RuleName[]

export interface Verdict {
  /** One line per violation. */
  readonly broken: readonly string[]
  /** The rules that had a case to judge. */
  readonly judged: readonly RuleName[]
}

export function judge(journal: Journal): Verdict {
  const facts = factsOf(journal)
  const results = ruleNames.map((name) => ({ name, cases: [...rules[name](journal, facts)] }))
  return {
    broken: results.flatMap(({ name, cases }) => cases.flatMap((text) => (text ? `${name}: ${text}` : []))),
    judged: results.filter(({ cases }) => cases.length > 0).map(({ name }) => name),
  }
}

/** A transaction commits if and only if it resolves, and so do all around it. */
function* transactions({ scopes, runs, committed }: Journal, { commits }: Facts) {
  for (const { label, start, scope } of runs)
    if (committed.has(start) && !commits(scope)) yield `a write of ${label} escaped its rollback`
  for (const scope of scopes) {
    const expected = commits(scope) || (scope.parent === undefined && scope.result === 'resolved')
    yield (
      committed.has(scope.start) !== expected &&
      `a ${scope.parent ? 'nested' : 'top-level'} transaction should ${expected ? '' : 'not '}have committed`
    )
  }
}

/** Each committed message has one effect per subscriber, and nothing else has any. Dead letters were redriven. */
function* effects({ runs, isCalm }: Journal, facts: Facts) {
  const { byLabel, firsts, effective, dueTo, effectsOf, subscribersOf } = facts
  for (const { label, subscriber } of runs) {
    const isSent = byLabel.get(label)?.some((call) => subscribersOf(call).includes(subscriber)) === true
    if (!isSent && subscriber.contract !== 'tick')
      yield `${subscriber.name} got ${label}, which was never committed`
  }
  for (const run of effective) {
    const { label, subscriber } = run
    if (effectsOf(label, subscriber)[1] === run && (isCalm || subscriber.kind !== 'plain'))
      yield `${subscriber.name} handled ${label} twice`
  }
  for (const call of firsts) {
    if (call.method !== 'send' || byLabel.get(call.label)?.every(({ answer }) => !answer)) continue
    for (const subscriber of dueTo(call))
      yield effectsOf(call.label, subscriber).length === 0 && `${subscriber.name} never handled ${call.label}`
  }
}

/** `messageId` can serve as an idempotency key: it names one message for one handler. */
function* identity({ runs }: Journal) {
  const nameOf = ({ label, subscriber }: Run): string => `${label} in ${subscriber.name}`
  for (const [name, same] of Map.groupBy(runs, nameOf))
    if (same.length > 1)
      yield new Set(same.map(({ messageId }) => messageId)).size > 1 && `${name} had several ids`
  for (const same of Map.groupBy(runs, ({ messageId }) => messageId).values()) {
    const names = [...new Set(same.map(nameOf))]
    if (names.length > 1) yield `${names.join(' and ')} had one id`
  }
}

/** Of all calls that send one message, exactly one answers `sent`. */
function* receipts(_: Journal, { firsts, byLabel, dueTo }: Facts) {
  for (const first of firsts.filter((call) => call.method === 'send' && dueTo(call).length > 0)) {
    const answers = (byLabel.get(first.label) ?? []).map(({ answer }) => answer)
    const sent = answers.filter((answer) => answer === 'sent').length
    if (answers.length > 1 || sent === 0)
      yield (
        (sent > 1 || (sent === 0 && !answers.includes(undefined))) &&
        `the sends of ${first.label} answered ${answers.join(', ')}`
      )
  }
}

/** The pairs of messages that have an order: within a key, path and group, unless their handler has moved. */
function* orderedPairs({ runs }: Journal, { firsts, dueTo, effectsOf, isDisplaced }: Facts) {
  const deliveries = firsts
    .filter(
      (call) =>
        call.method === 'send' && call.key !== undefined && call.answer === 'sent' && !isDisplaced(call),
    )
    .flatMap((call) =>
      dueTo(call).flatMap((subscriber) => {
        const [effect] = effectsOf(call.label, subscriber)
        const started = runs.find((run) => run.label === call.label && run.subscriber === subscriber)
        return effect && started && effect.end < subscriber.movedAt ? [{ call, effect, started }] : []
      }),
    )
  const paths = Map.groupBy(deliveries, ({ call, effect: { subscriber, group } }) =>
    [
      call.service,
      call.tenantId,
      call.key,
      call.contract.replace('paid', 'placed'),
      subscriber.service,
      group,
    ].join(),
  )
  for (const path of paths.values())
    for (const a of path) for (const b of path) if (isBefore(a.call, b.call)) yield [a, b] as const
}

/** A message starts after those before it have succeeded. */
function* order(journal: Journal, facts: Facts) {
  for (const [a, b] of orderedPairs(journal, facts)) {
    // The items of a batch start together, and a run that has lost its lease may have no effect.
    const { start } =
      journal.isCalm && !['batch', 'sharedCommit'].includes(b.effect.subscriber.kind) ? b.started : b.effect
    yield start < a.effect.end && `${b.call.label} overtook ${a.call.label} in ${b.effect.subscriber.name}`
  }
}

/** If a message takes effect again, so do the later ones of its key. Only a run that ignores its signal can come last. */
function* lastEffects(journal: Journal, facts: Facts) {
  for (const [{ effect: a }, { effect: b }] of orderedPairs(journal, facts)) {
    const again = facts.effectsOf(a.label, a.subscriber).findLast(({ isAborted }) => !isAborted) ?? a
    const last = facts.effectsOf(b.label, b.subscriber).at(-1) ?? b
    if (again.end < a.subscriber.movedAt)
      yield (
        again !== a &&
        last.start < again.start &&
        `${a.label} took effect again after the last effect of ${b.label}`
      )
  }
}

/** A message that keeps failing becomes a dead letter with its last attempt. */
function* attempts({ runs, deadLetters }: Journal) {
  for (const { label, attempt } of runs)
    if (attempt > maxAttempts) yield `${label} had attempt ${String(attempt)}`
  for (const { label, attempt } of deadLetters.filter(({ code }) => code === 'RETRIED_FOR_GOOD'))
    yield attempt !== maxAttempts && `${label} was given up after ${String(attempt)} attempts`
}

/** A message that waits for its broker uses no attempt. */
function* outages({ heldBack }: Journal) {
  for (const { label, failures } of heldBack) yield failures > 0 && `${label} used attempts in an outage`
}

/** A retried or postponed message waits as long as its handler has asked. The messages of a failed batch run again at once. */
function* backoffs({ runs, actions, isCalm, isInstant }: Journal) {
  for (const { label, messageId, subscriber, start, againMs } of isCalm ? runs : []) {
    if (againMs === undefined || ['batch', 'sharedCommit'].includes(subscriber.kind)) continue
    const next = runs.find((run) => run.messageId === messageId && run.start > start)
    if (next && !actions.some((one) => one.label === label))
      yield next.timeMs + toleranceMs(isInstant) < againMs && `${label} ran again too early`
  }
}

/** A delayed message does not start early, unless an operator runs it. */
function* delays({ runs, dueMs, isCalm, isInstant }: Journal) {
  for (const { label, timeMs } of runs)
    if (isCalm && dueMs.get(label))
      yield timeMs + toleranceMs(isInstant) < Number(dueMs.get(label)) && `${label} started before it was due`
}

/** The batches that no other overlapped, and the jobs of backlogs, each of which is ready from its commit on. */
function lineOf({ batches, limits, leasedUnseen }: Journal, { firsts, subscribersOf, isDisplaced }: Facts) {
  const alone = batches.filter((one) => !batches.some((other) => other !== one && overlap(one, other)))
  const jobs = firsts.filter(
    (call) =>
      call.label.includes('backlog') &&
      !leasedUnseen.has(call.label) &&
      !isDisplaced(call) &&
      subscribersOf(call).every(({ movedAt }) => movedAt === Infinity),
  )
  return {
    alone,
    jobs,
    limitsTenants: ({ service }: Call) => limits.get(service)?.startsWith('tenant') === true,
  }
}

/** A local message keeps its priority. While it is ready, a worker leases that priority in one of 2, 8 or 13 batches. */
function* priorities(journal: Journal, facts: Facts) {
  for (const { labels, priorities: found } of journal.batches)
    for (const [index, label] of labels.entries()) {
      const [call] = facts.byLabel.get(label) ?? []
      if (call && ['job', 'newJob', 'timer'].includes(call.contract) && call.priority !== found[index])
        yield `${label} lost its priority`
    }
  const { alone, jobs, limitsTenants } = lineOf(journal, facts)
  for (const job of jobs.filter((one) => !limitsTenants(one))) {
    const own = journal.batches.find(({ labels }) => labels.includes(job.label))
    let passed = 0
    for (const batch of journal.batches) {
      if (batch.owner !== own?.owner || batch.start < visibleAt(job) || batch.end > own.start) continue
      passed = alone.includes(batch) && !batch.priorities.includes(job.priority) ? passed + 1 : 0
      yield (
        passed === { high: 2, normal: 8, low: 13 }[job.priority ?? 'normal'] &&
        `${String(passed)} batches in a row passed the priority of ${job.label}`
      )
    }
  }
}

/** Within a priority and a limited tenant, only a concurrent lease can pass a ready message. */
function* turns(journal: Journal, facts: Facts) {
  const { batches } = journal
  const { alone, jobs, limitsTenants } = lineOf(journal, facts)
  // With tenant limits, a database looks back 500 rows for late commits, and leaves older ones to its sweep.
  const exceedsLookback =
    !journal.isInstant && (journal.flood !== undefined || journal.runs.length + journal.calls.length > 500)
  for (const job of jobs.filter((one) => !exceedsLookback || !limitsTenants(one))) {
    const own = batches.find(({ labels }) => labels.includes(job.label))
    const later = jobs.filter(
      (other) =>
        other.service === job.service &&
        other.priority === job.priority &&
        (!limitsTenants(job) || other.tenantId === job.tenantId) &&
        isBefore(job, other),
    )
    const passing = alone.filter(
      ({ end, labels }) => end < (own?.start ?? 0) && later.some(({ label }) => labels.includes(label)),
    )
    yield passing.length > 0 && `${String(passing.length)} lease batches overtook ${job.label}`
  }
}

/** The runs that share a limit, in the order of their starts: those of the group `mail`, or of a tenant in a group. */
function* limitedRuns({ runs, limits, isCalm }: Journal, ofGroup: string, ofTenant: string) {
  for (const [service, limit] of isCalm ? limits : []) {
    const own = runs.filter((run) => run.subscriber.service === service)
    if (limit === ofGroup) yield own.filter(({ group }) => group === 'mail')
    if (limit === ofTenant)
      yield* Map.groupBy(
        own.filter(({ tenantId }) => tenantId),
        ({ group, tenantId }) => [group, tenantId].join(),
      ).values()
  }
}

/** No more runs overlap than the limit has slots. */
function* concurrency(journal: Journal) {
  for (const own of limitedRuns(journal, 'concurrency', 'tenantConcurrency'))
    for (const [index, run] of own.entries())
      if (index > 0)
        yield (
          own.slice(0, index).filter((other) => overlap(other, run)).length >=
            (journal.slots.get(run.subscriber.service) ?? 1) &&
          `${run.label} exceeded the concurrency of ${run.subscriber.service}`
        )
}

/** At two per second with a burst of two, five starts take a second. If calls take time, it counts from their first lease. */
function* rates(journal: Journal) {
  const earliestMs = ({ label, start, timeMs }: Run): number =>
    journal.isInstant
      ? timeMs
      : (journal.batches.find((one) => one.end < start && one.labels.includes(label))?.startMs ?? -Infinity)
  for (const own of limitedRuns(journal, 'rate', 'tenantRate'))
    for (const [index, run] of own.sort((a, b) => a.timeMs - b.timeMs).entries())
      if (index >= 4)
        yield (
          run.timeMs - Math.min(...own.slice(index - 4, index + 1).map(earliestMs)) < 1000 &&
          `${run.label} exceeded the rate of ${run.subscriber.service}`
        )
}

/** A paused group starts no handler. */
function* pauses(journal: Journal) {
  for (const { service, group, fromMs, untilMs } of journal.isExact ? journal.pauses : [])
    for (const run of journal.runs)
      if (run.subscriber.service === service && run.group === group && run.timeMs > fromMs + 2000)
        yield run.timeMs < untilMs && `${run.label} started while ${group} was paused`
}

/** No transaction commits for a cancelled message until it is redriven, none for an erased one, and none for the old body of a corrected one. */
function* changes({ actions }: Journal, { effective }: Facts) {
  for (const { action, messageId, label, end } of actions) {
    if (actions.some((other) => other.label === label && other.action === 'purge')) continue
    const own = effective.filter((one) => one.messageId === messageId && one.scope)
    if (action === 'cancel')
      yield own.some(({ start }) => start < end) && `${label} took effect although it was cancelled`
    if (action === 'erase') yield own.length > 0 && `${label} took effect although it was erased`
    if (action === 'correct')
      yield own.some(({ body }) => body !== 'corrected') && `${label} took effect without its correction`
  }
}

/** Each unfinished message has a true reason. `doctor` is silent exactly if nothing is stalled or paused. */
function* reasons({ inspections, actions }: Journal) {
  for (const { step, rows, paused, handled, findings } of inspections) {
    type Row = Inspection['rows'][number]
    const blocks = ({ id, state, lane }: Row): boolean =>
      state === 'parked' &&
      !lane.includes('unique:') &&
      !actions.some(
        (one) =>
          one.id === id && ['cancel', 'skip'].includes(one.action) && one.start < step && step < one.end,
      )
    const isFirst = (row: Row): boolean =>
      rows.find(({ lane, state }) => lane === row.lane && state !== 'parked') === row
    const truthOf = (row: Row): string => {
      if (row.state === 'parked') return 'deadLettered'
      if (row.state === 'leased') return isFirst(row) ? 'running' : 'running or behind'
      if (rows.some((other) => other.lane === row.lane && blocks(other))) return 'blocked'
      if (paused.includes(row.group)) return 'paused'
      if (!handled.includes(`${row.group}/${row.contract}`)) return 'noWorker'
      if (!isFirst(row)) return 'behind'
      return row.isDue ? 'queued' : row.state === 'awaiting' ? 'delayed' : 'retry'
    }
    for (const row of rows)
      yield (
        !truthOf(row).includes(String(row.reason)) &&
        `${row.group}/${row.contract} was ${truthOf(row)}, but its reason was ${String(row.reason)}`
      )
    const isUnpolled = ({ group }: Row): boolean =>
      group !== 'default' && !handled.some((name) => name.startsWith(`${group}/`))
    const isStalled =
      paused.length > 0 ||
      rows.some((row) => row.isDue && isUnpolled(row) && truthOf(row) === 'noWorker') ||
      rows.some((row) => row.isDue && isFirst(row) && ['blocked', 'noWorker'].includes(truthOf(row)))
    if (isStalled !== findings.length > 0)
      yield isStalled
        ? 'doctor missed a stall'
        : `nothing was stalled, but doctor said: ${findings.join(' ')}`
  }
}

/** Once the faults end, all work finishes, and only a cause in the history makes an error or a dead letter. */
function* progress({ unfinished, errors, deadLetters, hasRawRollback }: Journal) {
  const expected = ['SCRIPTED', ...permanentCodes, ...(hasRawRollback ? [rawRollbackCode] : [])]
  yield* unfinished.map((what) => `${what} is unfinished`)
  yield* errors
  for (const { label, code } of deadLetters)
    yield (
      !expected.includes(code) && !label.endsWith('conflict') && `${label} became a dead letter with ${code}`
    )
}
