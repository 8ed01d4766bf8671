/* Runs generated programs as workflows, with crashes and stops, and compares them with the reference. */
import { setImmediate } from 'node:timers/promises'
import { expect } from '@jest/globals'
import {
  checkWorkflows,
  createBus,
  defineWorkflow,
  sendSignal,
  type ChildOutcome,
  type JobOutcome,
  type JobStatus,
  type StepContext,
  type WorkflowContext,
} from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineJob,
  defineTransactionalHandler,
  postpone,
  reject,
  retry,
  silentLogger,
  type InboxStore,
} from '@litebus/core'
import type { Lease, SettleResult, StepRecord } from '@litebus/core/adapter'
import { testStorage, type StorageKind } from '../storages/tested-storages.ts'
import {
  codeOf,
  defaultAttempts,
  errorOf,
  evaluate,
  farMs,
  generate,
  hour,
  Refused,
  type Leaf,
  type Step,
} from './programs.ts'
import { runPlain } from './reference.ts'

const job = defineJob<undefined, unknown>({ name: 'program', version: 1 })
const child = defineJob<{ id?: string; name: string }, string>({ name: 'child', version: 1 })
const effect = defineContract<{ id: string; text: string }>({ name: 'effect', version: 1 })
const question = defineContract<{ id: string; name: string }>({ name: 'question', version: 1 })
const signalOf = (name: string) => defineContract<string>({ name, version: 1 })

/** One call of the workflow. `unstored` has the calls of work whose outcome is not written yet, by step. */
const newRun = () => ({ stop: new AbortController(), unstored: new Map<string, string>(), isFaulty: false })
const newWorld = (seed: number) => ({
  ...generate(seed),
  seed,
  effects: [] as string[],
  begun: new Map<string, number>(),
  writes: 0,
  /** How often a run has got the results of children that it had sent itself. */
  stays: 0,
  run: newRun(),
})
type World = ReturnType<typeof newWorld>

/** The programs run side by side on one bus. */
export async function expectSameAsPlain(kind: StorageKind, firstSeed: number, count: number): Promise<void> {
  const worlds = new Map<string, World>()
  const worldOf = (id: string) => worlds.get(id) ?? newWorld(0)
  await using data = await testStorage(kind)
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (text: string) => void warnings.push(text) }
  await using bus = await createTestBus({ ...data.forTestBus(), handlers: handlersOf(worldOf), logger })
  injectFaults(bus.storage.inbox, worldOf)
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const { id } = await bus.send(job, undefined)
    worlds.set(id, newWorld(seed))
    await sendEarlySignals(bus, id, worldOf(id))
  }
  // No race may wait for its loser.
  await bus.advance(farMs / 2)
  const ends = await Promise.all(
    [...worlds].map(async ([id, world]) => ({ ...world, end: await bus.jobOf(job, id).status() })),
  )
  await bus.advance(farMs)
  for (const { end, ...world } of ends) await expectEnd(world, end)
  expect(warnings.filter((text) => text.includes('has changed'))).toEqual([])
}

/**
 * Runs programs that have children and never sleep, on a bus with real time, where a parent can wait for them in its slot. Returns how
 * often one has done so.
 */
export async function expectSameOnRunningBus(kind: StorageKind, count: number): Promise<number> {
  const worlds = new Map<string, World>()
  const worldOf = (id: string) => worlds.get(id) ?? newWorld(0)
  await using data = await testStorage(kind)
  await using bus = createBus({
    storage: data.open(),
    handlers: handlersOf(worldOf, 20),
    worker: { concurrency: 64 },
    logger: silentLogger,
  })
  await bus.prepare()
  injectFaults(bus.storage.inbox, worldOf)
  for (let seed = 1; worlds.size < count; seed++) {
    const world = { ...newWorld(seed), faults: new Map() }
    const kinds = new Set(world.leaves.map((leaf) => leaf.kind))
    if (!kinds.has('children') || !kinds.isSubsetOf(new Set(['step', 'children', 'earlySignals']))) continue
    const { id } = await bus.send(job, undefined)
    worlds.set(id, world)
    await sendEarlySignals(bus, id, world)
  }
  await bus.start()
  for (const [id, world] of worlds) {
    const end = await bus.jobOf(job, id).wait({ timeoutMs: 120_000 })
    await bus.drain()
    await expectEnd(world, end)
  }
  return worlds.values().reduce((sum, { stays }) => sum + stays, 0)
}

async function expectEnd(
  { seed, program, effects }: World,
  end: JobOutcome<unknown> | JobStatus<unknown>,
): Promise<void> {
  const outcome =
    'result' in end ? { result: end.result } : 'failure' in end ? { code: end.failure.code } : end
  expect({ seed, outcome, effects: effects.sort() }).toEqual({ seed, ...(await runPlain(program)) })
}

/**
 * Runs one program, and checks it after each write: unchanged, and with one stored call renamed. Returns the problems
 * that the check has reported for each.
 */
export async function checkAfterEachWrite(seed: number) {
  const world = newWorld(seed)
  await using bus = await createTestBus({ handlers: handlersOf(() => world), logger: silentLogger })
  const { storage } = bus
  const check = async (renamed?: string) => {
    const workflow = defineWorkflow({
      contract: job,
      finalErrors: { Refused },
      ...(seed % 2 === 1 && { onChange: 'warn' }),
      handle: (_, context) =>
        evaluate(world.program, (leaf) => runLeaf(leaf, renaming(context, renamed), world)),
    })
    const { findings } = await checkWorkflows(
      createBus({ storage, handlers: [workflow], logger: silentLogger }),
    )
    return findings.map(({ severity, problem }) => `${severity}: ${problem}`)
  }
  const unchanged: string[][] = []
  const renames: Promise<{ readonly step: string; readonly problems: string[] }>[] = []
  injectFaults(
    storage.inbox,
    () => world,
    async (id) => {
      unchanged.push(await check())
      const stored = (await storage.inbox.steps.read(id)).filter(({ name }) => !name.includes('#'))
      const step = stored[(seed + world.writes) % stored.length]?.name
      if (step === undefined) return
      // The check reads the job at once, and may then wait for a second while the program goes on.
      renames.push(check(step).then((problems) => ({ step, problems })))
      await setImmediate()
    },
  )
  const { id } = await bus.send(job, undefined)
  await sendEarlySignals(bus, id, world)
  await bus.advance(farMs / 2)
  return { unchanged, renamed: await Promise.all(renames) }
}

function renaming(context: WorkflowContext, renamed: string | undefined): WorkflowContext {
  const methods = (['step', 'transactionalStep', 'sleep', 'receive', 'run', 'runAll'] as const).map(
    (method) => [
      method,
      (name: string, ...rest: unknown[]): unknown =>
        Reflect.apply(context[method], undefined, [name === renamed ? 'renamed' : name, ...rest]),
    ],
  )
  return { ...context, ...Object.fromEntries(methods) } as WorkflowContext
}

async function sendEarlySignals(bus: Parameters<typeof sendSignal>[0], id: string, { leaves }: World) {
  for (const { name } of leaves.filter((leaf) => leaf.kind === 'earlySignals'))
    for (const key of ['first', 'first', 'second'])
      await sendSignal(bus, signalOf(name), key, { job, id, key })
}

function handlersOf(worldOf: (id: string) => World, initialDelayMs = 1000) {
  const workflow = defineWorkflow({
    contract: job,
    maxAttempts: defaultAttempts,
    finalErrors: { Refused },
    backoff: { kind: 'fixed', initialDelayMs, jitter: 'none' },
    handle(_, context) {
      const world = worldOf(context.messageId)
      return evaluate(world.program, (leaf) => runLeaf(leaf, context, world))
    },
  })
  const stoppable: typeof workflow = {
    ...workflow,
    async handle(message, context) {
      const world = worldOf(context.messageId)
      const run = (world.run = newRun())
      try {
        return (await workflow.handle(message, { ...context, stopping: run.stop.signal })) ?? undefined
      } finally {
        // The rule's one exception: work repeats if a crash or stop has kept its outcome from being stored.
        if (!run.isFaulty) world.effects.push(...run.unstored.values())
      }
    },
  }
  return [
    stoppable,
    defineHandler({ contract: effect, handle: ({ id, text }) => void worldOf(id).effects.push(text) }),
    defineTransactionalHandler({
      contract: question,
      handle: async ({ id, name }, context) => {
        await sendSignal(context, signalOf(name), name, { job, id })
      },
    }),
    defineHandler({
      contract: child,
      handle({ id, name }) {
        if (id !== undefined) worldOf(id).effects.push(`child ${name}`)
        return name || reject({ code: 'EMPTY' })
      },
    }),
  ]
}

async function runLeaf(leaf: Leaf, context: WorkflowContext, world: World): Promise<unknown> {
  const { step, sleep, run, runAll, messageId: id } = context
  const { name } = leaf
  const mustFinish = 'mustFinish' in leaf
  const resultOf = (end: ChildOutcome<string>) => ('result' in end ? end.result : end.state)
  const receive = async (label: string, timeoutMs: number) => {
    const answer = await context.receive(name + label, signalOf(name), { timeoutMs })
    return 'payload' in answer ? answer.payload : answer.state
  }
  switch (leaf.kind) {
    case 'step': {
      const { maxAttempts, isTransactional } = leaf
      const options = maxAttempts === undefined ? {} : { maxAttempts }
      const work = (own: StepContext) => attemptStep(leaf, own, world)
      return isTransactional ? context.transactionalStep(name, work, options) : step(name, work, options)
    }
    case 'sleep':
      return sleep(name, leaf.ms).then(() => name)
    case 'postponed':
      return step(
        name,
        ({ now }) => {
          const begun = world.begun.get(name) ?? Number(now())
          world.begun.set(name, begun)
          return Number(now()) < begun + leaf.ms ? postpone({ afterMs: hour }) : name
        },
        { maxAttempts: 1, mustFinish },
      )
    case 'earlySignals':
      return [await receive('a', hour), await receive('b', 0), await receive('c', 0)]
    case 'answer':
      await step(name, ({ send }) => send(question, { id, name }, { afterMs: leaf.ms }))
      return receive('a', farMs)
    case 'noAnswer':
      return [name, await receive('', leaf.ms)]
    case 'children': {
      const areNew = !world.effects.includes(`child ${name}`)
      const ends = await runAll(name, child, [{ id, name }, { name: '' }, { id, name }])
      if (areNew) world.stays += 1
      return ends.map(resultOf)
    }
    case 'quietChild':
      return resultOf(await run(name, child, { name }, { afterMs: leaf.ms, timeoutMs: farMs, mustFinish }))
    case 'lateChild':
      return run(name, child, { name }, { afterMs: 2 * leaf.ms, timeoutMs: leaf.ms }).catch(
        (error: unknown) => [name, codeOf(error)],
      )
    case 'farChild':
      return run(name, child, { id, name }, { afterMs: farMs })
  }
}

async function attemptStep(leaf: Step, { attempt, send, messageId: id }: StepContext, { run }: World) {
  const { name, failures, how } = leaf
  const [label, code] = [`${name}/${String(attempt)}`, name.toUpperCase()]
  run.unstored.set(name, `${run.unstored.get(name) ?? ''}called ${label}`)
  await send(effect, { id, text: `sent ${label}` })
  if (attempt > failures) return name
  if (how !== 'retry' && how !== 'reject') throw errorOf(leaf)
  return how === 'retry' ? retry({ code }) : reject({ code })
}

/** A crash takes the lease away and uses an attempt, so that nothing more of its run is stored. */
function injectFaults(
  inbox: InboxStore,
  worldOf: (id: string) => World,
  afterWrite?: (id: string) => Promise<void>,
): void {
  const { steps } = inbox
  const plain = { ...steps }
  const write = async (
    lease: Lease,
    save: (before: (step: StepRecord) => Promise<StepRecord>) => Promise<SettleResult>,
  ) => {
    const world = worldOf(lease.id)
    const { run } = world
    const fault = world.faults.get(world.writes++)
    const crash = () =>
      inbox.settle([{ kind: 'retry', lease, delayMs: 30_000, category: 'UNKNOWN', code: 'CRASH' }])
    let name = ''
    const result = await save(async (step) => {
      name = step.name
      run.isFaulty ||= fault !== undefined
      if (fault === 'stop') run.stop.abort()
      if (fault === 'crashBefore') await crash()
      return step
    })
    const call = run.unstored.get(name)
    if (result === 'applied' && call !== undefined && run.unstored.delete(name)) world.effects.push(call)
    if (fault === 'crashAfter') await crash()
    if (afterWrite) await afterWrite(lease.id)
    return result
  }
  steps.save = (lease, step) => write(lease, async (before) => plain.save(lease, await before(step)))
  steps.saveInTransaction = (lease, work, options) =>
    write(lease, (before) =>
      plain.saveInTransaction(lease, (transaction) => work(transaction).then(before), options),
    )
}
