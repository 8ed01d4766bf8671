import { describe, expect, test } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineJob,
  failureOf,
  postpone,
  reject,
  silentLogger as logger,
} from '@litebus/core'
import { uuidV7, liteBusNamespace, uuidV5 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import { createOperations, type ReplayFilter } from '@litebus/operations'
import { defineSaga } from '@litebus/saga'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { memoryStorage } from '@litebus/storage-memory'
import { until } from '../../../support/services/index.ts'
import { openInstallation } from '../../../support/operations/installation.ts'
import { storageKinds, testStorage, type StorageKind } from '../../../support/storages/tested-storages.ts'

const by = { actor: 'ada', reason: 'lost' }
const contract = (name: string) => defineContract<string>({ name, version: 1 })
const [moved, paid] = [contract('moved'), contract('paid')]

/** Handlers of one group, which record what they get. A replayed message has a star. */
const recording = (group: string, got: string[] = []) =>
  [moved, paid].map((one) =>
    defineHandler({
      contract: one,
      group,
      handle: (text, { replayId }) => void got.push(replayId === undefined ? text : `${text}*`),
    }),
  )

async function openOutbox(kind: StorageKind, ...messages: Partial<NewMessage>[]) {
  const scope = new AsyncDisposableStack()
  const storage = scope.adopt(scope.use(await testStorage(kind)).open(), (opened) =>
    opened[Symbol.asyncDispose]?.(),
  )
  const rows = messages.map((more) => ({
    id: uuidV7(),
    contractName: 'moved',
    contractVersion: 1,
    topic: 'stream:a',
    body: Buffer.from('1'),
    ...more,
  }))
  const ids = rows.map(({ id }) => id)
  /** Completes the queue, and returns the position and receiver of each message. */
  const relay = async (): Promise<string[]> => {
    const { envelopes } = await storage.outbox.lease({
      owner: 'w',
      limit: 99,
      leaseMs: 60_000,
      maxAttempts: 9,
    })
    if (envelopes.length === 0) return []
    await storage.outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    return [
      ...envelopes.map(({ message }) => String(ids.indexOf(message.id)) + (message.replayTo ?? '')),
      ...(await relay()),
    ].sort()
  }
  await storage.outbox.append(rows)
  await relay()
  const operations = createOperations({ storage })
  const begin = (filter: ReplayFilter) =>
    operations.replay({
      ...by,
      toAll: (filter.to ?? filter.group) === undefined,
      ...filter,
      idleTimeoutMs: 1,
    })
  return { storage, operations, ids, relay, begin, [Symbol.asyncDispose]: () => scope.disposeAsync() }
}

/** Releases of a service without a broker, each of which replaces the one before. */
async function openReleases(kind: StorageKind) {
  const scope = new AsyncDisposableStack()
  const data = scope.use(await testStorage(kind))
  let running: { stop(): Promise<unknown> } | undefined
  return {
    async deploy(handlers: ReturnType<typeof recording>, sagas: BusOptions<unknown>['sagas'] = []) {
      await running?.stop()
      const bus = scope.use(createBus({ storage: data.open(), handlers, sagas, logger }))
      running = bus
      await bus.start()
      const operations = createOperations({ storage: bus.storage })
      return {
        bus,
        replay: (filter: ReplayFilter) =>
          operations.replay({ ...by, toAll: (filter.to ?? filter.group) === undefined, ...filter }),
      }
    },
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}

describe.each(storageKinds)('in %s', (kind) => {
  test('a replay selects by receiver, id, key, tenant and age, and counts what it omits', async () => {
    await using world = await openOutbox(
      kind,
      { orderingKey: 'k' },
      { orderingKey: 'k' },
      { orderingKey: 'k', contractName: 'removed' },
      { orderingKey: 'k', tenantId: 't' },
      { contractName: 'charge', topic: 'service:b' },
      { contractName: 'charge', topic: 'service:b-eu' },
    )
    const expectations: [ReplayFilter, string][] = [
      [{ to: 'b' }, '0b 1b 2b 3b 4b'],
      [{ ids: world.ids.slice(3, 5) }, '3 4'],
      [{ orderingKeys: ['k'], tenants: [''] }, '0 1 2'],
      [{ orderingKeys: ['other'] }, ''],
      [{ newestOnly: [['moved'], ['removed']] }, '1 2 3'],
      [{ newestOnly: [['moved', 'removed']] }, '2 3'],
      [{ contracts: ['charge'], newestOnly: [['charge']] }, '4 5'],
    ]
    for (const [filter, expected] of expectations) {
      const { retained } = await world.operations.planReplay(filter)
      expect((await world.begin(filter)).queued).toBe(retained?.count ?? 0)
      expect((await world.relay()).join(' ')).toBe(expected)
    }
    const { omitted, warnings } = await world.operations.planReplay({
      to: 'b',
      newestOnly: [['moved', 'remvoed']],
    })
    expect(omitted).toEqual([
      { contractName: 'charge', receiver: 'b-eu', isSuperseded: false, count: 1 },
      { contractName: 'moved', isSuperseded: true, count: 1 },
    ])
    expect(warnings.join()).toMatch(/of removed can be handled after newer.*No selected message of remvoed/u)
  })

  test('doctor names the dead letter of another replay that a replay waits for', async () => {
    await using world = await openOutbox(kind, {})
    const { outbox } = world.storage
    await world.begin({ to: 'b' })
    const { id } = await world.begin({ to: 'c' })
    const findings = async () =>
      (await world.operations.doctor()).filter(({ problem }) => problem.includes(id))
    expect(await findings()).toEqual([])
    const { envelopes } = await outbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 9 })
    const failure = { category: 'REJECTED', code: 'NO' } as const
    await outbox.settle(envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, ...failure })))
    expect(await findings()).toMatchObject([{ problem: expect.stringContaining(String(world.ids[0])) }])
    await outbox.requeue({ ids: world.ids })
    expect(await findings()).toEqual([])
  })

  test('a replay waits for messages that are queued for another receiver', async () => {
    await using world = await openOutbox(kind, {}, {})
    await world.begin({ to: 'b' })
    const { id, isFinished } = await world.begin({ to: 'c' })
    const resume = () => world.operations.resumeReplay(id, { idleTimeoutMs: 1 })
    expect([isFinished, await world.relay()]).toEqual([false, ['0b', '1b']])
    await resume()
    expect(await world.relay()).toEqual(['0c', '1c'])
  })

  test.each(['search', 'default'])(
    'a replay without a broker gives the new group %s each event once',
    async (group) => {
      await using data = await testStorage(kind)
      const [earlier, got]: [string[], string[]] = [[], []]
      const start = async (more: BusOptions<unknown>['handlers'] = []) => {
        const handlers = [
          ...recording(group === 'default' ? 'audit' : 'default', earlier),
          ...recording('mail'),
          ...more,
        ]
        const bus = createBus({ storage: data.open(), handlers, logger })
        await bus.start()
        return bus
      }
      await using first = await start()
      for (const text of ['a1', 'b1', 'b2']) await first.publish(moved, text, { orderingKey: text.charAt(0) })
      for (const text of ['p1', 'p2']) await first.publish(paid, text, { orderingKey: 'a' })
      await first.stop()
      await using bus = await start(recording(group, got))
      await bus.publish(moved, 'a2', { orderingKey: 'a' })
      const operations = createOperations({ storage: bus.storage })
      await expect(operations.replay({ ...by, group: 'serach' })).rejects.toThrow('expected a handler group')
      expect((await operations.planReplay({})).warnings[0]).toContain('name that group')
      for (const queued of [3, 0])
        expect(await operations.replay({ ...by, group, newestOnly: [['moved']] })).toMatchObject({
          queued,
          isFinished: true,
        })
      await bus.drain()
      expect(got.filter((text) => text !== 'b2*')).toEqual(['a2', 'p1*', 'p2*'])
      expect([got.length, earlier.length]).toEqual([4, 6])
    },
  )

  test.each(['default', 'mail'])(
    'a copy has the ordering key of group %s, and not that of a saga',
    async (group) => {
      await using releases = await openReleases(kind)
      const saga = defineSaga({
        state: contract('checkout'),
        steps: ({ start }) => [moved, paid].map((one) => start(one, { key: String, handle: () => '' })),
      })
      const onlyMoved = recording(group).slice(0, 1)
      const { bus } = await releases.deploy(onlyMoved, [saga])
      for (const text of ['old', 'new']) await bus.publish(moved, text, { orderingKey: 'k' })
      await bus.publish(moved, 'k', { orderingKey: 'other' })
      await bus.publish(paid, 'saga only')
      const got: string[] = []
      const { replay } = await releases.deploy([...onlyMoved, ...recording('search', got)], [saga])
      await replay({ group: 'search', newestOnly: [['moved']] })
      expect(got.sort()).toEqual(['k*', 'new*', 'saga only*'])
    },
  )

  test.each(['default', 'audit'])(
    'an earlier copy for group %s does not count as the newest message',
    async (group) => {
      await using releases = await openReleases(kind)
      const { bus } = await releases.deploy(recording('mail'))
      const { id } = await bus.publish(moved, 'old', { orderingKey: 'k' })
      await bus.publish(moved, 'new', { orderingKey: 'k' })
      const got: string[] = []
      const { replay } = await releases.deploy([
        ...recording('mail'),
        ...recording(group),
        ...recording('search', got),
      ])
      expect(await replay({ group, ids: [id] })).toMatchObject({ queued: 1 })
      await replay({ group: 'search', newestOnly: [['moved']] })
      expect(got).toEqual(['new*'])
    },
  )

  test('a copy keeps its delay, and the replay does not wait for that', async () => {
    await using releases = await openReleases(kind)
    const { bus } = await releases.deploy(recording('mail'))
    await bus.publish(paid, 'due', { orderingKey: 'k' })
    await bus.publish(paid, 'delayed', { afterMs: 3_600_000 })
    await bus.publish(paid, 'delayed in key', { orderingKey: 'k', afterMs: 3_600_000 })
    await bus.publish(paid, 'behind', { orderingKey: 'k' })
    const got: string[] = []
    const { replay } = await releases.deploy([...recording('mail'), ...recording('search', got)])
    expect(await replay({ group: 'search' })).toMatchObject({ queued: 4, isFinished: true })
    expect(got).toEqual(['due*'])
  })
})

describe.each(storageKinds)('after a restore in %s', (kind) => {
  test('handlers see the same ids when a history is repeated on an empty storage', async () => {
    const [opening, early, timer] = [contract('opening'), contract('early'), contract('timer')]
    const job = defineJob<string>({ name: 'job', version: 1 })
    const causes = [opening, early].map((one) => ({ one, messageId: uuidV7() }))
    const live = async (order: typeof causes) => {
      await using data = await testStorage(kind)
      const seen: string[] = []
      const see = (name: string, { messageId }: { messageId: string }) =>
        String(seen.push(`${name} ${messageId}`))
      const saga = defineSaga({
        state: contract('saga'),
        timeouts: { late: (_, step) => see('timeout', step) },
        steps: ({ start, on, onJob }) => [
          start(opening, {
            key: String,
            async handle(_, step) {
              step.setTimeout('late', { afterMs: 10 })
              await step.send(job, '')
              await step.send(timer, 'unique', { uniqueKey: 'u' })
              return ''
            },
          }),
          on(early, { key: String, handle: (_, __, step) => see('early', step) }),
          onJob(job, { handle: (_, __, step) => see('report', step) }),
        ],
      })
      const handlers = [
        defineHandler({ contract: timer, handle: (text, context) => void see(text, context) }),
        defineHandler({ contract: job, handle: () => reject({ code: 'NO' }) }),
        defineHandler({
          contract: failureOf(job),
          async handle(_, context) {
            see('failure', context)
            await context.schedule(timer, 'timer', { key: 't', afterMs: 10 })
          },
        }),
      ]
      await using bus = createBus({ storage: data.open(), sagas: [saga], handlers, logger })
      await bus.start()
      for (const { one, messageId } of order) await bus.send(one, 'k', { messageId })
      await until(() => seen.length === 6)
      return seen.sort()
    }
    expect(await live(causes.toReversed())).toEqual(await live(causes))
  })

  const keys = () => Promise.resolve(Buffer.alloc(32))
  test.each([
    ['skips another body under a sendKey, and warns', { sendKey: 's' }, {}, ['first'], 1, 0],
    [
      'refuses another body under a chosen id',
      { messageId: uuidV5(liteBusNamespace, 'c') },
      {},
      ['first'],
      0,
      1,
    ],
    [
      'knows an encrypted repeat',
      {},
      { encryption: { keys, currentKey: 'k', identityKey: 'k' } },
      ['first', 'changed'],
      0,
      0,
    ],
  ])('the receiver of a restored sender %s', async (_, identity, more, handled, warned, parked) => {
    await using data = await testStorage(kind)
    const broker = memoryBroker()
    const charge = defineContract<string>({ name: 'charge', version: 1, receiver: 'billing' })
    const [got, warnings]: [string[], string[]] = [[], []]
    await using billing = createBus({
      ...more,
      service: 'billing',
      storage: data.open(),
      transport: memoryTransport({ broker }),
      handlers: [defineHandler({ contract: charge, handle: (text) => void got.push(text) })],
      logger: { ...logger, warn: (text) => void warnings.push(text) },
    })
    await billing.start()
    const messageId = uuidV7()
    for (const text of ['first', 'first', 'changed']) {
      await using restored = createBus({
        service: 'orders',
        storage: memoryStorage(),
        transport: memoryTransport({ broker }),
        sends: [charge],
        handlers: [
          defineHandler({
            contract: paid,
            async handle(__, { send }) {
              await send(charge, text, identity)
            },
          }),
        ],
        ...more,
        logger,
      })
      await restored.start()
      await restored.send(paid, '', { messageId })
      await restored.drain()
      await billing.drain()
    }
    expect(got).toEqual(handled)
    expect(warnings.filter((text) => text.includes('was skipped'))).toHaveLength(warned)
    expect(await billing.storage.inbox.statusCounts()).toMatchObject({ parked })
  })

  /** A handler sets a timer in each of three runs. Returns the ids of its receipts, and of the timers that ran. */
  const setThrice = async (messageId: string, afterMs: number, pauseMs: number) => {
    await using data = await testStorage(kind)
    const [receipts, ran]: [string[], string[]] = [[], []]
    const handlers = [
      defineHandler({ contract: paid, handle: (_, context) => void ran.push(context.messageId) }),
      defineHandler({
        contract: moved,
        async handle(_, { schedule }) {
          const { id } = await schedule(paid, '', { key: 't', afterMs })
          return receipts.push(id) < 3 ? postpone({ afterMs: pauseMs }) : undefined
        },
      }),
    ]
    await using bus = await createTestBus({ ...data.forTestBus(), handlers })
    await bus.send(moved, '', { messageId })
    await bus.advance(3 * pauseMs + afterMs)
    return { receipts, ran }
  }

  test('a timer that is set again after it has fired runs under the id of its receipt, also after a restore', async () => {
    const cause = uuidV7()
    const { receipts, ran } = await setThrice(cause, 1000, 600_000)
    expect(new Set(ran).size).toBe(3)
    expect(ran).toEqual(receipts)
    expect((await setThrice(cause, 1000, 600_000)).ran).toEqual(ran)
    // The id does not depend on how often a pending timer was replaced.
    expect((await setThrice(cause, 3_600_000, 600_000)).ran).toEqual(ran.slice(0, 1))
  })
})

test('a replay without a broker waits for an open transaction that has a newer event', async () => {
  await using world = await openInstallation()
  const got: string[] = []
  const first = await world.start({ handlers: recording('mail') })
  await first.publish(moved, 'old', { orderingKey: 'k' })
  await first.stop()
  const bus = await world.start({ handlers: [...recording('mail'), ...recording('search', got)] })
  const { replay } = await bus.transaction(async (transaction) => {
    await bus.publish(moved, 'new', { orderingKey: 'k', transaction })
    const started = world.cli(
      'replay',
      '--handler-group',
      'search',
      '--newest-only',
      'moved',
      '--reason',
      'index',
    )
    // It waits outside a transaction.
    const waiting =
      "select from pg_stat_activity where datname = current_database() and state = 'idle' and query like 'select array_agg(l.virtual%'"
    await until(async () => (await world.sql(waiting)).rowCount !== 0)
    return { replay: started }
  })
  expect(await replay).toMatchObject({ code: 0 })
  await bus.drain()
  expect(got).toEqual(['new'])
})
