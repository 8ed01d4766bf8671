import { randomUUID } from 'node:crypto'
import { describe, expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger, systemClock } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { eventually, postgres } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const server = await postgres()
const charge = defineContract<string>({ name: 'charge', version: 1 })
const common = { service: 'billing', logger: silentLogger }
const forwarded = { expectation: 'the message to follow its handler' }
const once = { idempotency: { key: 'order-7' } }

describe.each(storageKinds)('in %s', (kind) => {
  /** Returns a function that replaces the running release by one with a handler in each of the groups. */
  async function service(scope: AsyncDisposableStack) {
    const { open } = scope.use(await testStorage(kind, common.service))
    const state = { runs: [] as string[], ids: new Set<string>(), rejects: false }
    let running: AsyncDisposable | undefined
    const release = async (names: readonly string[], groups: BusOptions<unknown>['groups'] = {}) => {
      await running?.[Symbol.asyncDispose]()
      const handlers = names.map((group) =>
        defineHandler({
          contract: charge,
          group,
          handle(text, { messageId }) {
            state.ids.add(messageId)
            if (state.rejects) return reject({ code: 'NO' })
            return void state.runs.push(`${group} ${text}`)
          },
        }),
      )
      const bus = scope.use(createBus({ ...common, storage: open(), handlers, groups }))
      running = bus
      await bus.prepare()
      return bus
    }
    return { state, release }
  }

  it.each([
    ['default', 'payments'],
    ['payments', 'default'],
    ['mail', 'payments'],
  ])('a repeat is recognized after a move from %s to %s, also without movedFrom', async (from, to) => {
    await using scope = new AsyncDisposableStack()
    const { state, release } = await service(scope)
    const messageId = randomUUID()
    const outcomes: string[] = []
    for (const [group, groups] of [[from], [to, { [to]: { movedFrom: from } }], [to]] as const) {
      const bus = await release([group], groups)
      outcomes.push(
        (await bus.send(charge, 'a', once)).outcome,
        (await bus.send(charge, 'b', { messageId })).outcome,
      )
      await bus.drain()
    }
    expect(outcomes.lastIndexOf('sent')).toBe(1)
    expect(state.runs.toSorted()).toEqual([`${from} a`, `${from} b`])
  })

  it('a message keeps its id through a move and its rollback', async () => {
    await using scope = new AsyncDisposableStack()
    const { state, release } = await service(scope)
    state.rejects = true
    const { id } = await (await release(['default'])).send(charge, 'a')
    const moved = await release(['payments'], { payments: { movedFrom: 'default' } })
    await moved.start()
    await eventually(async () => {
      expect(await moved.storage.inbox.statusCounts()).toMatchObject({ parked: 1 })
    }, forwarded)
    const back = await release(['default'])
    state.rejects = false
    await back.storage.inbox.requeue({ states: ['parked'] })
    await back.start()
    await eventually(() => {
      expect(state.runs).toEqual(['default a'])
    }, forwarded)
    expect([...state.ids]).toEqual([id])
  })

  it('a new handler in the group that another has left gets its own copy', async () => {
    await using scope = new AsyncDisposableStack()
    const { state, release } = await service(scope)
    await release(['default'])
    await release(['payments'], { payments: { movedFrom: 'default' } })
    const bus = await release(['default', 'payments'])
    await bus.send(charge, 'a', once)
    await bus.send(charge, 'a', once)
    await bus.drain()
    expect([state.runs.toSorted(), state.ids.size]).toEqual([['default a', 'payments a'], 2])
  })

  it('both parts of a split handler get its stored messages', async () => {
    await using scope = new AsyncDisposableStack()
    const { state, release } = await service(scope)
    await (await release(['mail'])).send(charge, 'a')
    await (await release(['crm', 'sms'], { crm: { movedFrom: 'mail' }, sms: { movedFrom: 'mail' } })).start()
    await eventually(() => {
      expect([state.runs.toSorted(), state.ids.size]).toEqual([['crm a', 'sms a'], 2])
    }, forwarded)
  })

  it('a late movedFrom does not double the messages that both groups got', async () => {
    await using scope = new AsyncDisposableStack()
    const { state, release } = await service(scope)
    await release(['mail'])
    await (await release(['crm'])).send(charge, 'a')
    const bus = await release(['crm'], { crm: { movedFrom: 'mail' } })
    await eventually(async () => {
      expect(await bus.drain()).toMatchObject({ unhandled: 0 })
    }, forwarded)
    expect(state.runs).toEqual(['crm a'])
  })
})

it('a thawed publisher reaches a new group from a transaction on its only connection', async () => {
  await using database = await server.createDatabase()
  await using scope = new AsyncDisposableStack()
  const pool = scope.adopt(new pg.Pool({ connectionString: database.url, max: 1 }), (one) => one.end())
  let frozenMs = 0
  const clock = { ...systemClock, monotonic: () => systemClock.monotonic() + frozenMs }
  const web = scope.use(
    createBus({ ...common, clock, storage: postgresStorage({ pool }), publishes: [charge] }),
  )
  await web.prepare()
  const other = scope.use(postgresStorage({ connection: database.url, schema: 'litebus_billing' }))
  await web.transaction(async () => {
    for (const group of ['crm', 'mail']) {
      await other.subscriptions.add([{ contract: charge.name, group }])
      frozenMs += 5000
      await web.publish(charge, 'a')
    }
  })
  const { records } = await other.inbox.query({})
  expect(records.map(({ message }) => message.group).sort()).toEqual(['crm', 'crm', 'mail'])
})

it.each(['default', 'mail'])(
  'an unstarted sender with the handler in %s follows a finished move',
  async (group) => {
    const storage = memoryStorage()
    await storage.subscriptions.add([{ contract: charge.name, group: 'default', lineage: 'mail' }])
    const busWith = (name: string) =>
      createBus({
        storage,
        handlers: [defineHandler({ contract: charge, group: name, handle: () => undefined })],
      })
    await using worker = busWith('default')
    await worker.start()
    await worker.send(charge, 'a', once)
    expect(await busWith(group).send(charge, 'a', once)).toMatchObject({ outcome: 'alreadySent' })
    expect((await storage.inbox.query({})).records).toHaveLength(1)
  },
)
