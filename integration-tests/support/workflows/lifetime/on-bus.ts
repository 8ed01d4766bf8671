/* Runs generated jobs with cancellations, deployments, crashes and stops, and compares them with the reference. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { expect } from '@jest/globals'
import {
  checkWorkflows,
  createBus,
  defineWorkflow,
  sendSignal,
  type WorkflowReport,
  type StepContext,
  type WorkflowContext,
} from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineJob,
  reject,
  retry,
  silentLogger,
  type HandlerResult,
} from '@litebus/core'
import { testStorage, type StorageKind } from '../../storages/tested-storages.ts'
import { randomOf } from '../programs.ts'
import { injectFaults, newRun, type Faulty } from './faults.ts'
import {
  attemptWork,
  evaluate,
  generate,
  maxAttempts,
  unitMs,
  type Call,
  type Cancellation,
  type Change,
  type Ending,
  type Job,
  type Scope,
  type Surroundings,
} from './programs.ts'
import { runPlain } from './reference.ts'
import { closestEnding } from './timings.ts'

/** Every program has ended long before this time. */
const farMs = 1000 * unitMs
/** How often a job meets a release that makes it wait. Each time delays it by minutes. */
const maxHolds = 2

interface Address {
  readonly seed: number
  readonly name: string
}

/** Each kind of change has its own contract, which the log names. */
const contractOf = (change: Change) => defineJob<Address, unknown>({ name: change, version: 1 })
const contracts = {
  none: contractOf('none'),
  guarded: contractOf('guarded'),
  unguarded: contractOf('unguarded'),
}
const plainJob = defineJob<Address, unknown>({ name: 'plain', version: 1 })
const contractFor = ({ plain }: Job, change: Change) => (plain ? plainJob : contracts[change])

/** What a step sends, or what another service does to a job. */
type Event = Address &
  ({ readonly kind: 'effect' | 'cancel' } | { readonly kind: 'signal'; readonly id: string })
const event = defineContract<Event>({ name: 'event', version: 1 })
const signalOf = (name: string) => defineContract<string>({ name, version: 1 })

/** One job of a program. */
interface JobState extends Faulty {
  readonly job: Job
  id?: string
  hasBegun: boolean
  holds: number
  /** The old paths that its function has entered. */
  readonly oldPaths: Set<string>
}

/** One program, with all that happens to it. */
interface World extends Surroundings {
  readonly seed: number
  readonly change: Change
  readonly cancellation: Cancellation
  readonly first: Job
  readonly below: (limit: number) => number
  readonly faults: Faulty['faults']
  readonly jobs: Map<string, JobState>
  readonly cancel: () => Promise<void>
}

/** The check for a changed function waits a real second. So many buses in memory run at once, and wait together. */
export async function expectLifetimeAsPlain(
  kind: StorageKind,
  firstSeed: number,
  count: number,
): Promise<void> {
  const perBus = kind === 'memory' ? 5 : 25
  const seeds = Array.from({ length: Math.ceil(count / perBus) }, (_, index) => firstSeed + index * perBus)
  const buses = seeds.map((seed) => runOnOneBus(kind, seed, Math.min(perBus, firstSeed + count - seed)))
  await Promise.allSettled(buses)
  for (const [{ seed, first, cancellation, faults }, found] of (await Promise.all(buses)).flat()) {
    const expected = await closestEnding(
      found,
      async (durationOf) => (await runPlain(first, cancellation, faults.lost, durationOf)).ending,
    )
    const program = `seed ${String(seed)}, cancelled ${JSON.stringify(cancellation)}`
    expect({ [program]: found }).toEqual({ [program]: expected })
  }
}

/** Runs programs, and checks the unchanged and the guarded ones against the newest release after each of their runs. */
export async function checkAfterEachRun(
  kind: StorageKind,
  firstSeed: number,
  count: number,
): Promise<WorkflowReport[]> {
  const reports: WorkflowReport[] = []
  await runOnOneBus(kind, firstSeed, count, (report) => reports.push(report))
  return reports
}

/** Runs programs side by side. Only an unguarded change may raise an alarm, and it has to. */
async function runOnOneBus(
  kind: StorageKind,
  firstSeed: number,
  count: number,
  onCheck?: (report: WorkflowReport) => void,
): Promise<[World, Ending][]> {
  const worlds = new Map<number, World>()
  const alarms: unknown[] = []
  const warn = (text: string, fields?: { contractName?: unknown }) => {
    if (text.includes('has changed')) alarms.push(fields?.contractName)
  }
  const worldOf = (seed: number) => worlds.get(seed) ?? unexpected(`the seed ${String(seed)}`)
  const send = async (message: Event, afterMs: number) => {
    await bus.send(event, message, { afterMs })
  }
  const onEvent = async (message: Event) => {
    const { seed, name } = message
    const world = worldOf(seed)
    if (message.kind === 'signal') {
      await sendSignal(bus, signalOf(name), name, { job: contracts[world.change], id: message.id })
      await world.reach(name)
    } else if (message.kind === 'cancel') await world.cancel()
    else world.effects.push(`sent ${name}`)
  }
  const check = async () => {
    const handlers = [newestOf('none', worldOf), newestOf('guarded', worldOf)]
    const { findings, ...report } = await checkWorkflows(
      createBus({ storage: bus.storage, handlers, logger: silentLogger }),
    )
    onCheck?.({ ...report, findings: findings.filter(({ contract }) => contract !== 'unguarded') })
  }
  await using data = await testStorage(kind)
  await using bus = await createTestBus({
    ...data.forTestBus(),
    logger: { ...silentLogger, warn },
    handlers: [
      ...(['none', 'guarded', 'unguarded'] as const).map((change) =>
        serviceOf(change, worldOf, send, onCheck && change !== 'unguarded' ? check : undefined),
      ),
      plainHandlerOf(worldOf),
      defineHandler({ contract: event, handle: onEvent }),
    ],
  })
  const jobs = () => [...worlds.values()].flatMap((world) => [...world.jobs.values()])
  injectFaults(bus.storage.inbox, (id) => jobs().find((job) => job.id === id))
  // The cancellation comes from outside, and must not join the transaction of a step.
  const outside = AsyncLocalStorage.snapshot()
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const plan = await planOf(seed)
    const { change, cancellation, first } = plan
    const cancel = async () => {
      await outside(() => bus.jobOf(contracts[change], id).cancel())
    }
    const reach = async (name: string) => {
      if (isDeepStrictEqual(cancellation, { at: name })) await cancel()
    }
    worlds.set(seed, { ...plan, effects: [], jobs: new Map(), cancel, reach, pause: () => pause(kind) })
    const { id } = await bus.send(contracts[change], { seed, name: first.name })
    if (cancellation === 'beforeStart') await cancel()
    if (typeof cancellation === 'object' && 'afterMs' in cancellation)
      await send({ kind: 'cancel', seed, name: first.name }, cancellation.afterMs)
  }
  await bus.advance(farMs)
  const endings: [World, Ending][] = []
  for (const world of worlds.values()) {
    const outcomes: Record<string, unknown> = {}
    for (const [name, { id = '', hasBegun, job }] of world.jobs) {
      const end = await bus.jobOf(contractFor(job, world.change), id).status()
      if (hasBegun) outcomes[name] = 'failure' in end ? { state: end.state, code: end.failure.code } : end
    }
    endings.push([world, { outcomes, effects: world.effects.sort() }])
  }
  const wasChanged = [...worlds.values()].some(
    (world) => world.change === 'unguarded' && [...world.jobs.values()].some(({ holds }) => holds > 0),
  )
  expect({ firstSeed, alarms: [...new Set(alarms)] }).toEqual({
    firstSeed,
    alarms: wasChanged ? ['unguarded'] : [],
  })
  return endings
}

function unexpected(what: string): never {
  throw new Error(`did not expect ${what}`)
}

/** Long enough for other branches to get ahead. No result depends on its length. */
async function pause(kind: StorageKind): Promise<void> {
  if (kind !== 'memory') await setTimeout(10)
  else for (let turn = 0; turn < 15; turn++) await setImmediate()
}

/** A first run of the reference tells where a cancellation can reach the program. */
async function planOf(seed: number) {
  const { below, pick } = randomOf(~seed)
  const change = pick('none', 'none', 'guarded', 'unguarded')
  const first = generate(seed, change)
  const { cancellations, ending } = await runPlain(first, 'never')
  const atName = cancellations.filter((one) => typeof one === 'object' && 'at' in one)
  const choices =
    below(20) === 0 ? ['beforeStart' as const] : pick([], atName, atName, cancellations, cancellations)
  const writes = 3 + ending.effects.length
  const faults = Array.from(
    { length: below(3) },
    () => [below(writes), pick('crashBefore', 'crashAfter', 'crashBefore', 'stop')] as const,
  )
  return {
    ...{ seed, change, first, below },
    cancellation: choices[below(choices.length || 1)] ?? 'never',
    faults: { at: new Map(faults), writes: 0, lost: [] },
  } satisfies Partial<World>
}

/** The handler of a service whose instances run the old or the new release. */
function serviceOf(
  change: Change,
  worldOf: (seed: number) => World,
  send: (message: Event, afterMs: number) => Promise<void>,
  afterRun: (() => Promise<void>) | undefined,
) {
  const releaseOf = (isNew: boolean) =>
    defineWorkflow({
      contract: contracts[change],
      ...{ maxAttempts: 5, onCancel: 'throw' },
      ...(isNew && change === 'guarded' && { revision: 2 }),
      handle({ seed, name }, context) {
        const world = worldOf(seed)
        const state = stateOf(world, name)
        // These sends stand for other services, so they do not belong to a step.
        for (const signal of state.hasBegun ? [] : state.job.signals)
          void send({ kind: 'signal', seed, name: signal.name, id: context.messageId }, signal.ms)
        state.hasBegun = true
        return evaluate(state.job.program, {
          call: (call, scope) => makeCall(call, scope, context, world, state),
          takesNewPath({ parts: [old] }) {
            if (!isNew) state.oldPaths.add(old.name)
            return isNew && (change === 'unguarded' || context.revision >= 2)
          },
        })
      },
    })
  const handler: ReturnType<typeof releaseOf> = {
    ...releaseOf(change === 'guarded'),
    async handle(message, context) {
      const world = worldOf(message.seed)
      const state = stateOf(world, message.name)
      const release = releaseOf(meetsNewRelease(world, state))
      const run = newRun(state)
      state.id = context.messageId
      const running = Promise.resolve(release.handle(message, { ...context, stopping: run.stopping }))
      const ending = run.end(running as Promise<HandlerResult>)
      return afterRun ? ending.finally(afterRun) : ending
    },
  }
  return handler
}

/** The newest release of a workflow, without the bookkeeping that `serviceOf` does outside steps. */
function newestOf(change: 'none' | 'guarded', worldOf: (seed: number) => World) {
  return defineWorkflow({
    contract: contracts[change],
    onCancel: 'throw',
    revision: 2,
    handle({ seed, name }, context) {
      const state = stateOf(worldOf(seed), name)
      return evaluate(state.job.program, {
        call: (call, scope) => makeCall(call, scope, context, worldOf(seed), state),
        takesNewPath: () => context.revision >= 2,
      })
    },
  })
}

function plainHandlerOf(worldOf: (seed: number) => World) {
  return defineHandler({
    contract: plainJob,
    async handle({ seed, name }, { messageId, attempt, signal }) {
      const world = worldOf(seed)
      const { job } = Object.assign(stateOf(world, name), { id: messageId, hasBegun: true })
      const end = await attemptWork(job.plain ?? unexpected(name), { attempt, signal }, world)
      return end === 'done' ? name : reject({ code: 'DECLINED' })
    },
  })
}

function meetsNewRelease({ change, below }: World, state: JobState): boolean {
  const { job, hasBegun, oldPaths, stored, run } = state
  if (!hasBegun || change === 'none') return job.revision === 2
  if (change === 'guarded' && job.revision === 1) return below(2) === 0
  // The check cannot see a first attempt that a crash has interrupted, nor a path that is still ahead.
  const waitsOnOldPath =
    run?.isFaulty === false && [...oldPaths].some((path) => [...stored].some((name) => name.startsWith(path)))
  const isHeld = state.holds < maxHolds && (change === 'guarded' || waitsOnOldPath) && below(2) === 0
  if (isHeld) state.holds++
  return change === 'guarded' ? !isHeld : isHeld
}

function stateOf({ jobs, first, faults }: World, name: string): JobState {
  const state = jobs.get(name) ?? {
    job: jobsOf(first).find((job) => job.name === name) ?? unexpected(`the job ${name}`),
    ...{ faults, hasBegun: false, holds: 0, oldPaths: new Set<string>(), stored: new Set<string>() },
  }
  jobs.set(name, state)
  return state
}

function jobsOf(job: Job): Job[] {
  const within = (program: Job['program']): Job[] =>
    'parts' in program ? program.parts.flatMap(within) : 'jobs' in program ? program.jobs.flatMap(jobsOf) : []
  return [job, ...within(job.program)]
}

async function makeCall(
  call: Call,
  scope: Scope,
  context: WorkflowContext,
  world: World,
  { run }: JobState,
): Promise<unknown> {
  const { seed, change } = world
  const { name } = call
  const options = { signal: scope.signal, ...(scope.mustFinish && { mustFinish: true }) }
  switch (call.kind) {
    case 'sleep':
      return context.sleep(name, call.ms, options).then(() => name)
    case 'receive': {
      const answer = await context.receive(name, signalOf(name), { ...options, timeoutMs: 2 * farMs })
      return 'payload' in answer ? answer.payload : answer.state
    }
    case 'children': {
      const { jobs, afterMs, timeoutMs } = call
      const all = { ...options, afterMs, ...(timeoutMs !== undefined && { timeoutMs }) }
      const [only, ...more] = jobs.map((job) => ({ seed, name: job.name }))
      if (only === undefined) return []
      const contract = contractFor(jobs[0] ?? unexpected(name), change)
      return (await context.runAll(name, contract, [only, ...more], all)).map(({ state }) => state)
    }
    case 'step': {
      const work = async ({ attempt, signal, send }: StepContext) => {
        run?.noteCall(name, attempt)
        const end = await attemptWork(call, { ...scope, attempt, signal }, world)
        if (end !== 'done') return end === 'retry' ? retry({ code: 'DOWN' }) : reject({ code: 'DECLINED' })
        // The key keeps a repeated attempt from being taken for the earlier one.
        await send(event, { kind: 'effect', seed, name }, { sendKey: String(world.effects.length) })
        return name
      }
      const backoff = { kind: 'fixed', initialDelayMs: call.ms, maxDelayMs: call.ms, jitter: 'none' } as const
      const all = { ...options, maxAttempts, backoff, storeAttemptFirst: call.storeAttemptFirst === true }
      return call.isTransactional === true
        ? context.transactionalStep(name, work, all)
        : context.step(name, work, all)
    }
  }
}
