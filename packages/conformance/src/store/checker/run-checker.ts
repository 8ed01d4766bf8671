import { AssertionError, ok } from 'node:assert/strict'
import type { MessageStore, StatusCounts } from '@litebus/core'
import type { LeasedEnvelope, LeaseGuard, SettleOutcome, NewMessage } from '@litebus/core/adapter'
import type { StoreFixture } from '../store-fixture.ts'
import { aMessage, aRequest, eventually } from '../support.ts'
import { Ledger, type Entry, type RunRecord } from './ledger.ts'
import { seededRandom } from './random.ts'

/** What one run of the checker does. */
export interface CheckerPlan {
  readonly keys: number
  readonly workers: number
  readonly producers: number
  readonly leaseMs: number
  /**
   * Maximum backlog of committed messages. With a long backlog, a late commit is never at the head of its key, where
   * the races are; with a short one, runs are never long.
   */
  readonly backlog: number
  /** Half of the handler runs take a random time up to this, in milliseconds; the rest take none. */
  readonly handlingMs: number
  /** Workers abandon what they hold, so that leases expire. */
  readonly deaths: boolean
  /**
   * The first worker reports some runs only after another worker has taken them over: it has stalled beyond its lease, or
   * was disconnected. The last effects of each key are then checked too.
   */
  readonly interruption?: 'stall' | 'disconnect'
  /** Runs in a handler group with three tenants, fair shares and a global concurrency. */
  readonly isShared?: boolean
  /** Messages have random priorities. With `isShared`, tenant limits replace those of the group. */
  readonly hasPriorities?: boolean
  /** Keys stop behind dead letters and delayed messages, until an operator requeues or purges those. */
  readonly hasOperator?: boolean
  readonly durationMs: number
  readonly seed: number
}

interface Checker {
  readonly fixture: StoreFixture
  readonly plan: CheckerPlan
  readonly ledger: Ledger
  readonly random: (below: number) => number
  /** The storage of the worker that is disconnected, if any. */
  readonly network: Awaited<ReturnType<NonNullable<StoreFixture['disconnectable']>>> | undefined
  /** True once the first worker has run long enough to be interrupted, until the time is up. */
  readonly isInterrupting: () => boolean
  /** False once the time is up or, for a worker, once the producers have ended. */
  readonly isProducing: () => boolean
}

const sharedGroup = { group: 'shared', fairTenants: true, globalConcurrency: 30 }
const limitedTenants = { group: sharedGroup.group, tenantLimits: { concurrency: 10 } }

function asPlanned({ plan, random }: Checker, message: NewMessage): NewMessage {
  const priority = plan.hasPriorities === true ? (['high', 'low'] as const)[random(4)] : undefined
  return { ...(plan.isShared === true ? inSharedGroup(message) : message), ...(priority && { priority }) }
}

/** All messages of an ordering key get the same tenant. */
function inSharedGroup(message: NewMessage): NewMessage {
  const name = message.orderingKey ?? message.id
  return { ...message, group: sharedGroup.group, tenantId: String(name.charCodeAt(name.length - 1) % 3) }
}

/** Drives producers and workers against a store, and fails on any invariant violation. */
export async function runChecker(fixture: StoreFixture, plan: CheckerPlan): Promise<void> {
  let producing = true
  let passedMs = 0
  const network = plan.interruption === 'disconnect' ? await fixture.disconnectable?.() : undefined
  ok(plan.interruption !== 'disconnect' || network, 'expected a fixture with disconnectable()')
  const checker: Checker = {
    network,
    isInterrupting: () => plan.interruption !== undefined && producing && passedMs >= plan.durationMs / 10,
    fixture,
    plan,
    ledger: new Ledger(),
    random: seededRandom(plan.seed),
    isProducing: () => producing,
  }
  const stores = await Promise.all(
    Array.from({ length: plan.workers }, async (_, index) =>
      index === 0 ? (network ?? fixture).outbox : (await fixture.another()).outbox,
    ),
  )
  const producers = Array.from({ length: plan.producers }, () => produce(checker))
  // A transaction that is open when the time is up still commits, so the workers have to outlast the producers.
  let hasProducers = true
  void Promise.allSettled(producers).then(() => (hasProducers = false))
  const forWorkers = { ...checker, isProducing: () => hasProducers }
  const workers = stores.map((store, index) => work(forWorkers, store, `w${String(index)}`))
  const operators = plan.hasOperator === true ? [operate(checker, [...producers, ...workers])] : []
  const ended = Promise.allSettled([...producers, ...workers, ...operators])
  // Also bounded by real time: timers on a busy machine fire late, which adds up to minutes.
  const endsAtMs = performance.now() + plan.durationMs
  for (; passedMs < plan.durationMs && performance.now() < endsAtMs; passedMs += 10) {
    if (checker.ledger.faults.length > 0) break
    await fixture.pass(10)
  }
  producing = false
  // Wait for all, even if one failed: any still running would use a disposed fixture.
  const failed = (await ended).find((one) => one.status === 'rejected')
  if (failed !== undefined && ledgerIsClean(checker)) throw failed.reason
  report(checker, await fixture.outbox.statusCounts())
}

/** True if the ledger has no violations. A violation explains more than an error that it caused. */
function ledgerIsClean({ ledger }: Checker): boolean {
  return ledger.faults.length === 0
}

function report({ ledger, plan }: Checker, counts: StatusCounts): void {
  if (plan.interruption !== undefined) ledger.checkLastEffects()
  const faults = [...ledger.faults]
  if (ledger.outstanding > 0) faults.push(`${String(ledger.outstanding)} messages were never handled`)
  if (counts.awaiting + counts.leased + counts.retryScheduled > 0) faults.push('rows are left in the queue')
  if (ledger.handled < plan.durationMs / 100)
    faults.push(`only ${String(ledger.handled)} messages were handled`)
  if (faults.length === 0) return
  throw new AssertionError({
    message: `seed ${String(plan.seed)}, ${String(ledger.handled)} handled: ${faults.join('; ')}`,
  })
}

async function produce(checker: Checker): Promise<void> {
  const { fixture, ledger, random, plan } = checker
  while (checker.isProducing()) {
    const transaction = await fixture.begin()
    const entries: Entry[] = []
    for (let count = 1 + random(4); count > 0; count -= 1) {
      const key = `k${String(random(plan.keys))}`
      const message = aMessage({ orderingKey: key })
      entries.push(ledger.started(message.id, key))
      await fixture.outbox.append([asPlanned(checker, message)], transaction)
      if (random(3) === 0) await fixture.pass(random(6))
    }
    const commits = random(20) !== 0
    await (commits ? transaction.commit() : transaction.rollback())
    ledger.ended(entries, commits)
    while (checker.isProducing() && ledger.outstanding > plan.backlog) await fixture.pass(1)
    await fixture.pass(random(3))
  }
}

async function operate(
  { fixture, ledger, random, plan }: Checker,
  others: readonly Promise<void>[],
): Promise<void> {
  const { outbox } = fixture
  const ended = new AbortController()
  void Promise.allSettled(others).then(() => {
    ended.abort()
  })
  while (!ended.signal.aborted) {
    const delayed = aMessage({
      orderingKey: `k${String(random(plan.keys))}`,
      visibility: { afterMs: 3_600_000 },
    })
    await outbox.append([delayed])
    await fixture.pass(1 + random(20))
    for (const { message } of (await outbox.query({ states: ['parked'] })).records) {
      if (random(2) === 0) await outbox.requeue({ ids: [message.id] })
      else {
        ledger.done(message.id)
        await outbox.purge({ ids: [message.id] })
      }
    }
    ok((await outbox.purge({ ids: [delayed.id] })) === 1, 'expected a waiting message to be purged')
  }
}

async function work(checker: Checker, store: MessageStore, owner: string): Promise<void> {
  const { fixture, ledger, random, plan } = checker
  for (
    let idle = 0;
    checker.isProducing() || (ledger.outstanding + ledger.unsettled.size > 0 && idle < 2000);
  ) {
    const startedMs = fixture.now()
    const { envelopes, guard } = await store.lease(
      aRequest({
        owner,
        leaseMs: plan.leaseMs,
        maxAttempts: 1_000_000,
        ...limitsOf(checker, owner),
        ...(plan.isShared === true ? (plan.hasPriorities === true ? limitedTenants : sharedGroup) : {}),
      }),
    )
    idle = envelopes.length === 0 ? idle + 1 : 0
    if (envelopes.length === 0) await fixture.pass(2)
    const dies = plan.deaths && random(10) === 0
    const keyRuns = runsOf(envelopes).map(([key, run]) => ({ owner, key, run, dies, startedMs, guard }))
    const isDue = owner === 'w0' && checker.isInterrupting()
    const interrupted = isDue ? keyRuns.find(({ run }) => run.length > 2) : undefined
    await Promise.all(
      keyRuns.filter((one) => one !== interrupted).map((one) => handleRun(checker, store, one)),
    )
    if (interrupted !== undefined) await handleRun(checker, store, { ...interrupted, isInterrupted: true })
  }
}

/** With interruptions, the first worker takes long runs, and the others take over only their first message. */
function limitsOf(
  { plan, random }: Checker,
  owner: string,
): { readonly limit: number; readonly maxPerKey: number } {
  if (plan.interruption === undefined) return { limit: 50, maxPerKey: 1 + random(4) }
  return owner === 'w0' ? { limit: 50, maxPerKey: 4 } : { limit: 2, maxPerKey: 1 }
}

/** Holds a run until another worker has repeated its first message, for at most ten seconds. */
async function interrupt(
  { fixture, ledger, network }: Checker,
  run: RunRecord,
  firstId: string,
): Promise<void> {
  network?.disconnect()
  const untilMs = fixture.now() + 10_000
  while (!ledger.isTakenOver(firstId, run) && fixture.now() < untilMs) await fixture.pass(1)
  if (network === undefined) return
  network.reconnect()
  await eventually(fixture, 'the worker has reconnected', () =>
    network.outbox.probe().then(
      () => true,
      () => false,
    ),
  )
}

function runsOf(envelopes: readonly LeasedEnvelope[]): (readonly [string, readonly LeasedEnvelope[]])[] {
  const runs = new Map<string, LeasedEnvelope[]>()
  for (const envelope of envelopes) {
    const key = envelope.message.orderingKey ?? ''
    const run = runs.get(key)
    if (run === undefined) runs.set(key, [envelope])
    else run.push(envelope)
  }
  return [...runs]
}

interface KeyRun {
  readonly owner: string
  readonly key: string
  readonly run: readonly LeasedEnvelope[]
  readonly dies: boolean
  readonly startedMs: number
  readonly guard: LeaseGuard | undefined
  readonly isInterrupted?: boolean
}

async function handleRun(checker: Checker, store: MessageStore, keyRun: KeyRun): Promise<void> {
  const { fixture, ledger, random, plan } = checker
  const { owner, key, run, dies, startedMs, guard } = keyRun
  const mine = { worker: owner, key, expiresAtMs: startedMs + plan.leaseMs, guard }
  ledger.runStarted(mine, fixture.now())
  const outcomes: SettleOutcome[] = []
  const deadline = startedMs + plan.leaseMs * 0.8
  let failed: LeasedEnvelope | undefined
  for (const envelope of run) {
    if (fixture.now() > deadline || guard?.isValid() === false) break
    ledger.handling(envelope.message.id, mine, fixture.now())
    if (dies) break
    const fails = keyRun.isInterrupted !== true && random(6) === 0
    if (!fails) ledger.takingEffect(envelope.message.id, outcomes.at(-1)?.lease.id)
    // An interrupted worker needs time to report before the others have repeated its whole run.
    if (plan.interruption !== undefined || random(2) === 0) await fixture.pass(random(plan.handlingMs))
    if (fails) {
      failed = envelope
      ledger.retried(envelope.message.id)
      break
    }
    ledger.done(envelope.message.id)
    outcomes.push({ kind: 'succeeded', lease: envelope.lease })
  }
  if (dies) return
  const [first] = outcomes
  if (keyRun.isInterrupted === true && first !== undefined) await interrupt(checker, mine, first.lease.id)
  if (failed !== undefined) {
    const kind = plan.hasOperator === true && random(2) === 0 ? 'deadLettered' : 'retry'
    outcomes.push({ kind, lease: failed.lease, delayMs: random(20), category: 'UNKNOWN', code: 'R' })
  }
  ledger.runEnded(mine)
  const rest = run.slice(outcomes.length).map((envelope) => envelope.lease)
  // Release the later messages first: once the failed one is due again, the whole run may be leased at once.
  if (rest.length > 0) await store.release(rest)
  if (outcomes.length === 0) return
  const results = await store.settle(outcomes)
  outcomes.forEach(({ kind, lease }, index) => {
    if (kind === 'succeeded' && results[index] === 'applied') ledger.unsettled.delete(lease.id)
  })
}
