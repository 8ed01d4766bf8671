import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, type BusOptions } from '@litebus/bus'
import { defineHandler, defineJob, postpone, reject, silentLogger } from '@litebus/core'
import { createOperations, type OperationsStorage } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { by } from '../../../support/operations/in-memory.ts'
import { eventually, until } from '../../../support/services/eventually.ts'
import { storageKinds, testStorage, type StorageKind } from '../../../support/storages/tested-storages.ts'

const hourMs = 3_600_000
const mail = defineJob<string>({ name: 'mail', version: 1 })
const report = defineJob<string>({ name: 'report', version: 1 })
const order = defineJob<string>({ name: 'order', version: 1 })
const atOnce = { retentionMs: 0, dedupRetentionMs: 0, deadLetterMs: 0 }

const handle = (fate: string) => (fate === 'waits' ? postpone({ afterMs: hourMs }) : reject({ code: 'BAD' }))
const handlers = [
  defineHandler({ contract: mail, handle }),
  defineHandler({ contract: report, group: 'reports', handle }),
  defineWorkflow({
    contract: order,
    onCancel: 'stop',
    async handle(fate, { run, step, sleep }) {
      if (fate === 'leaves a child')
        await Promise.all([run('notify', mail, 'waits'), step('ship', () => reject({ code: 'BAD' }))])
      else if (fate === 'fails with its child') await run('notify', mail, 'fails')
      else await run('notify', mail, 'fails').catch(() => sleep('rest', hourMs))
    },
  }),
]

/** A service without any expiry, and a way to run the retention of another release once. */
async function open(kind: StorageKind) {
  const scope = new AsyncDisposableStack()
  const data = scope.use(await testStorage(kind))
  const busWith = (more: Partial<BusOptions<unknown>>) =>
    createBus({ storage: data.open(), handlers, logger: silentLogger, ...more })
  const bus = scope.use(busWith({}))
  const options = { storage: bus.storage as OperationsStorage, logger: silentLogger }
  const operations = createOperations(options)
  const deadLetters = async () =>
    (await operations.messages({ state: ['parked', 'cancelled'] })).items
      .map(({ message }) => message.correlationId)
      .sort()
  return {
    bus,
    busWith,
    options,
    operations,
    deadLetters,
    /** The correlation id names the message. */
    async send(this: void, contract: typeof mail, fate: string, correlationId: string, more = {}) {
      const { id } = await bus.send(contract, fate, { correlationId, ...more })
      await bus.drain()
      return id
    },
    /** Returns the dead letters that remain. */
    async retain(this: void, more: Partial<BusOptions<unknown>>) {
      const started = Date.now()
      await until(() => Date.now() > started + 5)
      await using next = busWith(more)
      await next.drain()
      return await deadLetters()
    },
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}

describe.each(storageKinds)('the expiry of dead letters in %s', (kind) => {
  it('deletes only old ones, only in the groups that ask for it, and audits that', async () => {
    await using service = await open(kind)
    const { send, retain, operations } = service
    const ids = [await send(mail, 'fails', 'failed'), await send(mail, 'waits', 'cancelled')]
    await operations.act({ action: 'cancel', correlationId: 'cancelled' }, by)
    await send(report, 'fails', 'report')
    expect(await operations.groups('inbox', { withDeadLetters: true })).toMatchObject([
      { group: 'default', parked: 1, cancelled: 1 },
      { group: 'reports', parked: 1, cancelled: 0 },
    ])
    const all = ['cancelled', 'failed', 'report']
    expect(await retain({ worker: { retention: { retentionMs: 0, dedupRetentionMs: 0 } } })).toEqual(all)
    expect(await retain({ worker: { retention: { ...atOnce, deadLetterMs: hourMs } } })).toEqual(all)
    expect(await retain({ worker: { retention: atOnce }, groups: { reports: { retention: true } } })).toEqual(
      ['report'],
    )
    expect((await operations.auditTrail()).items[0]).toMatchObject({
      action: 'purge',
      actor: 'retention',
      messageIds: ids,
    })
    expect(await retain({ groups: { reports: { retention: atOnce } } })).toEqual([])
  })

  it('keeps one that blocks its key, until it is skipped or its group skips all', async () => {
    await using service = await open(kind)
    const { send, retain, operations } = service
    for (const key of ['blocking', 'skipped']) await send(mail, 'fails', key, { orderingKey: key })
    await operations.act({ action: 'skip', orderingKey: 'skipped' }, by)
    expect(await retain({ worker: { retention: atOnce } })).toEqual(['blocking'])
    expect(await retain({ worker: { retention: atOnce, onKeyDeadLetter: 'skip' } })).toEqual([])
  })

  it('keeps what a workflow still needs, and the doctor counts what remains', async () => {
    await using service = await open(kind)
    const { send, retain, options } = service
    for (const fate of ['leaves a child', 'fails with its child', 'goes on']) await send(order, fate, fate)
    await send(mail, 'fails', 'blocking', { orderingKey: 'k' })
    const retention = { worker: { retention: atOnce } }
    await retain(retention)
    expect(await retain(retention)).toEqual(['blocking', 'goes on', 'leaves a child'])

    await using running = service.busWith(retention)
    await running.start()
    // The doctor gives retention an hour.
    const { timers } = options.storage
    const state = async () => ({ ...(await timers.state()), now: Date.now() + 2 * hourMs })
    const later = createOperations({ storage: { ...options.storage, timers: { ...timers, state } } })
    await eventually(
      async () => {
        expect((await later.doctor()).map(({ problem }) => problem)).toContainEqual(
          expect.stringMatching(/default of the inbox.*ordering key: 1\..*unfinished child job: 2\.$/u),
        )
      },
      { expectation: 'the finding' },
    )
  })
})

it.each([hourMs, -1, 1.5, Infinity, '90d'])(
  'refuses deadLetterMs %s beside the default times',
  (deadLetterMs) => {
    const worker = { retention: { deadLetterMs: deadLetterMs as number } }
    expect(() => createBus({ storage: memoryStorage(), handlers, worker })).toThrow(
      'worker.retention.deadLetterMs',
    )
  },
)
