import { expect, it } from '@jest/globals'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import {
  manual,
  openShop,
  partitionsAt,
  placed,
  storeAt,
} from '../../../support/operations/partitioned-shop.ts'
import { commandsOf } from '../../../support/operations/runbook.ts'
import { startTcpProxy, until } from '../../../support/services/index.ts'
import { pgDumpPath } from '../../../support/services/postgres/pg-dump-path.ts'

const PATH = await pgDumpPath()

it('restores a ledger in order, although home has kept its newer entries', async () => {
  await using shop = await openShop()
  const broker = memoryBroker()
  const env = {
    PATH,
    ORDERS_DATABASE_URL: await shop.createDatabase(),
    RESTORED_DATABASE_URL: await shop.createDatabase(),
  }
  const follow = async (pattern: RegExp, flags = ''): Promise<void> => {
    const line = commandsOf(manual).find((one) => pattern.test(one)) ?? 'false'
    expect(await shop.run(`${line} ${flags}`, env)).toMatchObject({ code: 0 })
  }
  const link = shop.scope.use(await startTcpProxy({ port: Number(new URL(shop.urls.us).port || 5432) }))
  const start = (us: string) =>
    shop.start({
      storage: partitionsAt({ ...shop.urls, us }, { duringOutage: 'keepInHome' }),
      transport: memoryTransport({ broker }),
      encryption: {
        keys: (id) => Promise.resolve(Buffer.alloc(32, id)),
        currentKey: 'ledger',
        identityKey: 'identity',
      },
    })
  const before = await start(link.through(shop.urls.us))
  const orders = await shop.start({
    service: 'orders',
    storage: storeAt(env.ORDERS_DATABASE_URL),
    transport: memoryTransport({ broker }),
    handlers: [],
    sagas: [],
    publishes: [placed],
  })
  const patience = { timeoutMs: 60_000 }
  const book = async (entry: string, url: string, table: string, rows: number): Promise<void> => {
    await orders.publish(placed, entry, { tenantId: 'us:1', orderingKey: 'k' })
    await until(
      async () =>
        (await shop.run(`psql "$URL" -c 'table litebus_shop.${table}'`, { ...env, URL: url })).out.includes(
          `(${String(rows)} row`,
        ),
      patience,
    )
  }
  await book('1', shop.urls.us, 'inbox_done', 1)
  await follow(/pg_dump.*us\.dump/)
  await book('2', shop.urls.us, 'inbox_done', 2)
  link.refuse()
  link.cut()
  await book('3', shop.urls.eu, 'inbox_queue', 1)
  await before.stop()

  await follow(/pg_restore.*us\.dump/)
  shop.urls.us = env.RESTORED_DATABASE_URL
  expect((await shop.run('litebus messages --encryption-key ledger')).out).toContain('litebus.unplaced')
  await follow(/purge.*unplaced/, '--confirm 1')
  await follow(/replay/)
  shop.handled.length = 0
  await start(shop.urls.us)
  await until(() => shop.handled.length === 2, patience)
  expect(shop.handled).toEqual(['us:1 2', 'us:1 3'])
})
