import { expect, test } from '@jest/globals'
import { defineHandler, systemClock } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import { commandsOf, runLine } from '../../../support/operations/runbook.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { createOwnedHome } from '../../../support/services/owned-home.ts'
import { charge, openServices } from '../../../support/transports/postgres-services.ts'

const page = 'docs/operations/copy-of-production.md'
const [dump = '', restore = ''] = commandsOf(page)
const [pause = ''] = commandsOf(page, 'If the copy has the messages')
const [doctor = '', ...repair] = commandsOf(page, "If a copy has read production's queues")
const [takeOver = ''] = commandsOf(page, 'A second database on one broker')
const handlers = [
  defineHandler({
    contract: charge,
    transactional: true,
    async handle(id, { transaction }) {
      await (transaction as pg.ClientBase).query('insert into charge values ($1)', [id])
    },
  }),
]
const chargesIn = async (pool: pg.Pool) =>
  (await pool.query<{ id: number }>('select id from charge order by id')).rows.map(({ id }) => id)

await describeWithServices('a copy of production', ['postgres', 'pgDumpPath'], ({ postgres, pgDumpPath }) => {
  /** When it is copied, production has made charge 1, and charge 2 waits. */
  async function copyWith(dumpLine: string) {
    const world = await openServices()
    const { url } = world.use(await postgres.createDatabase())
    const cwd = world.use(await createOwnedHome('litebus-copy-')).path
    const env = {
      PATH: pgDumpPath,
      USER: 'on-call',
      LITEBUS_DATABASE_URL: world.url,
      PRODUCTION_DATABASE_URL: world.url,
      COPY_DATABASE_URL: url,
    }
    const run = (line: string) => runLine(line, { env, cwd })
    await world.pool.query('create table charge (id int); insert into charge values (1)')
    await (await world.billing({ handlers })).stop()
    const sender = await world.billing({ handlers, sendOnly: true })
    await sender.send(charge, 2)
    await sender.stop()
    for (const line of [dumpLine, restore]) await run(line)
    return Object.assign(world, {
      run,
      copied: world.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end()),
      startCopy: (connection = url) =>
        world.billing({
          handlers,
          storage: postgresStorage({ connection: url }),
          transport: postgresTransport({ connection }),
        }),
    })
  }

  test('repeats no waiting work, and does its own', async () => {
    await using world = await copyWith(dump)
    const copy = await world.startCopy()
    await copy.send(charge, 99)
    await copy.drain()
    await (await world.billing({ handlers })).drain()
    expect(await chargesIn(world.copied)).toEqual([1, 99])
    expect(await chargesIn(world.pool)).toEqual([1, 2])
  })

  test('with all schemas runs only what is not cancelled', async () => {
    await using world = await copyWith(dump.replace(/--exclude-schema=\S+/u, ''))
    expect(await world.run(pause)).toMatchObject({ code: 0 })
    const copy = await world.startCopy()
    for (const command of ['cancel --contract charge --all --confirm 1', 'resume --all'])
      expect(await world.run(pause.replace('pause', command))).toMatchObject({ code: 0 })
    await copy.send(charge, 99)
    await until(async () => (await chargesIn(world.copied)).includes(99))
    expect(await chargesIn(world.copied)).toEqual([1, 99])
  })

  test('on the same broker reads no queue until an operator lets it take over', async () => {
    await using world = await copyWith(dump)
    const billing = await world.billing({ handlers })
    const copy = await world.startCopy(world.url)
    const orders = await world.orders()
    for (const id of [3, 4, 5, 6]) await orders.send(charge, id)
    await until(async () => (await chargesIn(world.pool)).length === 6)
    expect(JSON.stringify(await copy.health())).toContain(takeOver.split(' --reason')[0])
    expect(await world.run(`${takeOver} --database "$COPY_DATABASE_URL"`)).toMatchObject({ code: 0 })
    await until(async () => (await copy.health()).status === 'up')
    await billing.stop()
    await orders.send(charge, 7)
    await until(async () => (await chargesIn(world.copied)).includes(7))
    expect(await chargesIn(world.copied)).toEqual([1, 7])
  })

  test('that has read its queues is still reported after it has stopped, and a replay repairs the charges', async () => {
    await using world = await copyWith(dump)
    const copy = await world.startCopy(world.url)
    const orders = await world.orders()
    await orders.send(charge, 3)
    await until(async () => (await chargesIn(world.copied)).includes(3))
    let skippedMs = 0
    const clock = { ...systemClock, monotonic: () => systemClock.monotonic() + skippedMs }
    const billing = await world.billing({ handlers, clock })
    await billing.drain()
    const report = 'billing.commands was read from outside this database'
    await until(
      () => {
        skippedMs += 1000
        return world.warnings.join().includes(report)
      },
      { timeoutMs: 120_000, intervalMs: 200 },
    )
    await copy.stop()
    await billing.stop()
    await world.billing({ handlers })
    await orders.send(charge, 4)
    await until(async () => (await chargesIn(world.pool)).includes(4))
    expect(await chargesIn(world.pool)).toEqual([1, 2, 4])
    await until(async () => (await world.run(doctor)).out.includes(report))
    for (const line of repair) expect(await world.run(line)).toMatchObject({ code: 0 })
    await until(async () => (await chargesIn(world.pool)).includes(3))
    expect(await chargesIn(world.pool)).toEqual([1, 2, 3, 4])
    expect((await world.run(doctor)).out).not.toContain(report)
  }, 240_000)
})
