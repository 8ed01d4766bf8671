/*
 * Each storage has its own copy of the rules for timers, unique jobs, families, signals, reruns and erasure. These tests run
 * the same random histories through the ports of all of them, and expect the same answers.
 */
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import type { BusStorage } from '@litebus/bus'
import { uuidV7 } from '@litebus/core/internal'
import type { LeasedEnvelope, Lease, NewTimer } from '@litebus/core/adapter'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { testStorage } from '../../../support/storages/tested-storages.ts'

const hour = 3_600_000
const note = { actor: 'operator', reason: 'test', subject: 'history' }
const body = Buffer.from('{}')

/** All storages have these optional ports, except the two members by which time passes. */
type Complete<T> = T extends (...given: never[]) => unknown
  ? T
  : { [K in keyof T]-?: Complete<NonNullable<T[K]>> }
type Storage = Omit<Complete<BusStorage<unknown>>, 'timers' | 'advanceTime'> & {
  readonly timers: Complete<Omit<NonNullable<BusStorage<unknown>['timers']>, 'merge'>> & {
    merge?(): Promise<unknown>
  }
  advanceTime?(ms: number): Promise<void>
}
type End = 'succeeded' | 'deadLettered'

/** The names, ids and leases of one history on one storage. Its answers call a message by the step that has created it. */
function stageOn(storage: Storage) {
  const tag = uuidV7().slice(-12)
  const names = new Map<string, string>()
  return {
    storage,
    tag,
    contractName: `c${tag}`,
    nameOf: (id: string | undefined) => id && (names.get(id) ?? 'copy'),
    newId: (name: string) => {
      const id = uuidV7()
      names.set(id, name)
      return id
    },
    /** A call that only tidies up returns nothing, so it takes two empty calls to know that nothing is ready. */
    lease: async (group: string) => {
      const leased: LeasedEnvelope[] = []
      for (let empty = 0; empty < 2;) {
        const { envelopes } = await storage.inbox.lease({
          owner: 'w',
          limit: 100,
          leaseMs: hour,
          maxAttempts: 5,
          group,
        })
        leased.push(...envelopes)
        empty = envelopes.length === 0 ? empty + 1 : 0
      }
      return leased
    },
    settle: (lease: Lease, kind: End) =>
      storage.inbox.settle([{ kind, lease, category: 'VALIDATION', code: 'BAD' }]),
  }
}

type Stage = ReturnType<typeof stageOn>
type Actions = Record<string, (...given: never[]) => Promise<unknown>>

/** Timers, debounced jobs and unique jobs with one key. */
function timers({ storage, tag, contractName, nameOf, newId, lease, settle }: Stage): Actions {
  const running: Lease[] = []
  let count = 0
  const timerOf = (afterMs: number) => ({
    key: tag,
    message: { id: newId(`request ${String((count += 1))}`), contractName, contractVersion: 1, body },
    due: { afterMs },
  })
  return {
    set: (afterMs: number) => storage.timers.set(timerOf(afterMs)),
    async trigger(afterMs: number, terms: Partial<NewTimer>) {
      let joined: string | undefined
      const onJoin = (id: string) => (joined = nameOf(id))
      const [outcome] = await storage.timers.trigger([{ ...timerOf(afterMs), ...terms, onJoin }])
      await storage.timers.merge?.()
      return [outcome, joined]
    },
    cancel: () => storage.timers.cancel({ key: tag, contractName }),
    async fire() {
      // A database may round the time of a request up.
      await storage.advanceTime?.(10)
      await storage.timers.merge?.()
      await storage.timers.fire((message) => [{ ...message, group: message.contractName }], {
        isCancellable: true,
      })
    },
    async start() {
      const started = []
      for (const { message, lease: held } of await lease(contractName)) {
        const cancelled = await storage.inbox.startTimers([String(message.timerId)])
        started.push([nameOf(message.id), cancelled?.length === 0 ? 'runs' : 'is skipped'])
        running.push(held)
      }
      return started.sort()
    },
    async finish() {
      for (const held of running.splice(0)) await settle(held, 'succeeded')
    },
  }
}

/** Three jobs, each in a group of its own, of which each can become the parent of the next. */
async function family({ storage, tag, contractName, newId, lease, settle }: Stage): Promise<Actions> {
  const { inbox, operations } = storage
  const ids = [0, 1, 2].map((n) => newId(`job ${String(n)}`))
  const idOf = (n: number) => String(ids[n])
  const groupOf = (n: number) => `g${String(n)}${tag}`
  await inbox.append(
    ids.map((id, n) => ({ id, contractName, contractVersion: 1, body, group: groupOf(n), tenantId: tag })),
  )
  const signalIds = [uuidV7(), uuidV7()]
  const leases = new Map<number, Lease | undefined>()
  const running =
    <T>(work: (held: Lease, n: number, given: T) => Promise<unknown>) =>
    async (n: number, given: T) => {
      const held = leases.get(n) ?? (await lease(groupOf(n)))[0]?.lease
      leases.set(n, held)
      return held === undefined ? 'is not ready' : work(held, n, given)
    }
  return {
    open: running(async (held, _, onCancel: 'throw' | 'stop') => {
      const opened = await inbox.steps.workflows.lifetime.open(held, { terms: { onCancel } })
      return typeof opened === 'string' ? opened : opened.cancelledAt !== undefined
    }),
    adopt: running((held, n, mustFinish: boolean) => {
      const step = { name: 'child', kind: 'children', position: 1, startedAt: 1, writer: 'workflow' } as const
      return inbox.steps.save(held, { ...step, children: [idOf(n + 1)], ...(mustFinish && { mustFinish }) })
    }),
    end: running(async (held, n, kind: End | 'waiting') => {
      leases.delete(n)
      await (kind === 'waiting' ? inbox.release([held], { delayMs: hour }) : settle(held, kind))
    }),
    cancel: (n: number) => inbox.jobs.cancel(idOf(n)),
    async operate(n: number, action: 'cancel' | 'purge') {
      await operations.work.changeMessages({ axis: 'inbox', filter: { ids: [idOf(n)] }, action }, note, {
        limit: 10,
      })
    },
    redrive: async (n: number) => (await inbox.requeue({ ids: [idOf(n)] })).requeued,
    signal(n: number, id: number, keepIfFailed: boolean) {
      const signal = {
        id: String(signalIds[id]),
        jobId: idOf(n),
        jobName: contractName,
        tenantId: tag,
        name: 'paid',
        value: '1',
      }
      return inbox.steps.workflows.signal(
        Promise.resolve({ ...signal, limits: { count: 10, bytes: 1000 }, keepIfFailed }),
      )
    },
    erase: (n: number, cancelUnfinished: boolean) =>
      operations.work.erase({ tenant: tag, ids: [idOf(n)], cancelUnfinished }, note),
    async look() {
      const jobs = await inbox.jobs.read(ids)
      return ids.map((id) => {
        const {
          state = 'gone',
          isCleaningUp = false,
          isStopping = false,
        } = jobs.find((job) => job.id === id) ?? {}
        return [state, isCleaningUp && 'cleaning up', isStopping && 'stopping'].filter(Boolean).join()
      })
    },
  }
}

/** Messages of two ordering keys, which are handled, rerun and erased. */
function repairs({ storage, tag, contractName, nameOf, newId, lease, settle }: Stage): Actions {
  const { inbox, operations } = storage
  const ids: string[] = []
  const idAt = (n: number) => ids.slice(n % ids.length, (n % ids.length) + 1)
  return {
    async send(orderingKey: string) {
      ids.push(newId(`message ${String(ids.length)}`))
      const message = { contractName, contractVersion: 1, body, group: contractName, tenantId: tag }
      await inbox.append([{ ...message, id: String(ids.at(-1)), orderingKey }])
    },
    async handle(kind: End) {
      const leased = await lease(contractName)
      for (const { lease: held } of leased) await settle(held, kind)
      return leased.map(({ message }) => [message.orderingKey, nameOf(message.id)]).sort()
    },
    rerun: (n: number, again: boolean) =>
      operations.reruns.queue(idAt(n), { rerunId: uuidV7(), asNew: false, again }, note),
    redrive: async (n: number) => (ids.length === 0 ? 0 : (await inbox.requeue({ ids: idAt(n) })).requeued),
    erase: (orderingKey: string, cancelUnfinished: boolean) =>
      operations.work.erase({ tenant: tag, orderingKey, cancelUnfinished }, note),
    look: async () =>
      (await operations.reruns.examine(ids)).map(({ id, kind, lastOfKey }) => [
        nameOf(id),
        kind,
        nameOf(lastOfKey),
      ]),
  }
}

const oneOf = fc.constantFrom
const step = (name: string, ...given: fc.Arbitrary<unknown>[]) => fc.tuple(fc.constant(name), ...given)
const history = (...steps: ReturnType<typeof step>[]) =>
  fc.array(fc.oneof(...steps), { minLength: 6, maxLength: 12 })
const [delay, job, key] = [oneOf(0, 0, hour), oneOf(0, 1, 2), oneOf('a', 'a', 'b')]
const terms = oneOf<object>(
  { isUnique: true },
  { maxWaitMs: 2 * hour },
  { isUnique: true, maxWaitMs: 2 * hour },
)
const parentOf = (n: number) => [
  step('open', oneOf(n), oneOf('throw', 'stop')),
  step('adopt', oneOf(n), oneOf(false, false, true)),
]

const kinds = [
  {
    title: 'timers and unique jobs',
    actionsOf: timers,
    histories: history(
      ...[step('set', delay), step('trigger', delay, terms), step('trigger', delay, terms), step('cancel')],
      ...[step('fire'), step('fire'), step('start'), step('finish')],
    ).map((steps) => [...steps, ['fire'], ['start'], ['finish'], ['cancel']]),
    reaches: ['"cancelled"', '"notFound"', '"runs"', '"is skipped"', ',"request 1"]'],
  },
  {
    title: 'families and signals',
    actionsOf: family,
    histories: fc
      .tuple(
        fc.tuple(...parentOf(0), ...parentOf(1)),
        history(
          ...[step('cancel', job), step('operate', job, oneOf('cancel', 'purge')), step('redrive', job)],
          ...[step('signal', job, oneOf(0, 1), fc.boolean()), step('erase', job, fc.boolean())],
          ...[step('end', job, oneOf('waiting')), step('end', job, oneOf('succeeded', 'deadLettered'))],
        ),
      )
      .map((parts) => parts.flat()),
    reaches: ['"sent"', '"alreadySent"', '"alreadyEnded"', 'cleaning up', 'stopping', 'unfinishedMessages'],
  },
  {
    title: 'reruns and erasure',
    actionsOf: repairs,
    histories: history(
      ...[
        step('send', key),
        step('handle', oneOf('succeeded')),
        step('handle', oneOf('succeeded', 'deadLettered')),
      ],
      ...[step('rerun', job, fc.boolean()), step('redrive', job), step('erase', key, fc.boolean())],
    ).map((steps) => [['send', 'a'], ...steps]),
    reaches: ['"handled"', '"rerun"', '"copy"', '"expired"', 'finishedMessages', 'deadLetters'],
  },
]

await describeWithServices('all storages', ['postgres', 'mysql', 'mariadb'], () => {
  const resources = new AsyncDisposableStack()
  const storages = new Map<string, Storage>()
  beforeAll(async () => {
    for (const kind of ['memory', 'PostgreSQL', 'MySQL', 'MariaDB'] as const)
      storages.set(kind, resources.use(resources.use(await testStorage(kind)).open() as Storage))
  })
  afterAll(() => resources.disposeAsync())

  describeSeeds((seed) => {
    it.each(kinds)(
      'give the same answers in random histories of $title',
      async ({ actionsOf, histories, reaches }) => {
        async function play(storage: Storage, steps: readonly (readonly unknown[])[]): Promise<string[]> {
          const actions = await actionsOf(stageOn(storage))
          const answers = []
          for (const [name, ...given] of steps)
            answers.push(
              JSON.stringify([
                name,
                given,
                await actions[String(name)]?.(...(given as never[])),
                await actions.look?.(),
              ]),
            )
          return answers
        }
        const seen: string[] = []
        await fc.assert(
          fc.property(histories, async (steps) => {
            const answers = await Promise.all(
              [...storages].map(async ([kind, storage]) => [kind, await play(storage, steps)] as const),
            )
            const ofMemory = answers[0]?.[1] ?? []
            expect(Object.fromEntries(answers)).toEqual(
              Object.fromEntries(answers.map(([kind]) => [kind, ofMemory])),
            )
            seen.push(...ofMemory)
          }),
          { numRuns: 50, seed },
        )
        // Histories that never reach a rule would agree too.
        expect(reaches.filter((answer) => !seen.some((line) => line.includes(answer)))).toEqual([])
      },
      900_000,
    )
  })
})
