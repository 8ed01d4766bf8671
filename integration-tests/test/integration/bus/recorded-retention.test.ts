import { expect, it, jest } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger, systemClock } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import pg from 'pg'
import { postgres, until } from '../../../support/services/index.ts'

type Options = Pick<BusOptions<unknown>, 'relay' | 'sendOnly' | 'worker' | 'groups' | 'handlers' | 'clock'>

const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
const keeps = { relay: { retention: false } }

/** A service that has published one event ten days ago, and is not running. */
async function arrange(options: Options) {
  const scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase('litebus_shop'))
  const pool = new pg.Pool({ connectionString: url, options: '-c search_path=litebus_shop' })
  scope.defer(() => pool.end())
  const warn = jest.fn()
  const broker = memoryBroker()
  const open = (more: Options) =>
    createBus({
      service: 'shop',
      storage: postgresStorage({ connection: url }),
      transport: memoryTransport({ broker }),
      publishes: [placed],
      logger: { ...silentLogger, warn },
      ...more,
    })
  const has = async (rows: string) => (await pool.query(`select from ${rows}`)).rows.length > 0
  const isKept = () => has('outbox_message where body is not null')
  const isKeptBy = async (script: Options) => {
    await using bus = open(script)
    await bus.drain()
    return await isKept()
  }
  await using service = open(options)
  await service.start()
  await service.publish(placed, '')
  await until(() => has('outbox_done'))
  await service.stop()
  await pool.query(`update outbox_done set ended_at = ended_at - interval '10 days'`)
  return Object.assign(scope, { pool, warn, open, isKept, isKeptBy })
}

it.each<[Options, Options, boolean]>([
  [keeps, { sendOnly: true }, true],
  // Its periodic work begins at once.
  [keeps, { relay: { random: () => 0 } }, true],
  [{ relay: { retention: { retentionMs: 90 * 86_400_000 } } }, {}, true],
  [keeps, { relay: { retention: true } }, false],
  [{ sendOnly: true }, { sendOnly: true }, false],
])('after a service with %j, a script with %j keeps the outbox: %s', async (options, script, isKept) => {
  await using service = await arrange(options)
  expect(await service.isKeptBy(script)).toBe(isKept)
})

it('warns that it follows another process, until that has been gone for 30 days', async () => {
  await using service = await arrange(keeps)
  expect(await service.isKeptBy({})).toBe(true)
  expect(service.warn.mock.calls.join()).toContain('relay.retention')
  await service.pool.query(`update stream_note set noted_at = noted_at - interval '31 days'`)
  expect(await service.isKeptBy({})).toBe(false)
})

it('a worker with default options deletes although another process has set false', async () => {
  await using service = await arrange(keeps)
  let ageMs = 0
  const clock = { ...systemClock, monotonic: () => systemClock.monotonic() + ageMs }
  await using worker = service.open({ clock, relay: { random: () => 0 } })
  ageMs = 60_000
  await worker.start()
  await until(async () => !(await service.isKept()))
  expect(service.warn.mock.calls.join()).not.toContain('retention')
})

it('runOnce deletes although another process has set false', async () => {
  await using service = await arrange(keeps)
  await using worker = service.open({})
  await worker.runOnce()
  expect(await service.isKept()).toBe(false)
})

it('a process with false does not replace the time that another has recorded', async () => {
  await using service = await arrange({ relay: long })
  expect(await service.isKeptBy(keeps)).toBe(true)
  await using worker = service.open({})
  await worker.runOnce()
  expect(await service.isKept()).toBe(true)
})

it('a running bus with sendOnly deletes old payloads', async () => {
  await using service = await arrange({})
  const random = jest.spyOn(Math, 'random').mockReturnValue(0)
  service.defer(() => {
    random.mockRestore()
  })
  await using bus = service.open({ sendOnly: true })
  await bus.start()
  await until(async () => !(await service.isKept()))
  expect(service.warn.mock.calls.join()).not.toContain('retention')
})

const job = defineContract<string>({ name: 'job', version: 1 })
const handlersIn = (...groups: string[]) =>
  groups.map((group) => defineHandler({ contract: job, group, handle: () => undefined }))
const long = { retention: { retentionMs: 90 * 86_400_000 } }

it.each<[Options, Options, number]>([
  [{ worker: { retention: false } }, {}, 2],
  [{ worker: long }, {}, 2],
  [{ groups: { audit: { retention: false } } }, {}, 1],
  [{ groups: { audit: long } }, { worker: { retention: true } }, 1],
  [{ worker: long }, { worker: { retention: true } }, 0],
  [keeps, {}, 0],
  [{ worker: { retention: false } }, { handlers: handlersIn('audit'), groups: { audit: long } }, 1],
  [{ worker: long }, { handlers: handlersIn('audit'), groups: { audit: long } }, 2],
])(
  'after a service with %j, a script with %j keeps %i messages in the inbox',
  async (options, script, kept) => {
    await using service = await arrange({})
    await using bus = service.open({ handlers: handlersIn('default', 'audit'), ...options })
    await bus.start()
    await bus.send(job, '')
    await bus.drain()
    await bus.stop()
    await service.pool.query(`update inbox_done set ended_at = ended_at - interval '10 days'`)
    await service.isKeptBy({ handlers: handlersIn('default'), ...script })
    expect((await service.pool.query('select from inbox_message where body is not null')).rowCount).toBe(kept)
  },
)
