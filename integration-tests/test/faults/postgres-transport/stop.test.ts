import { expect, it } from '@jest/globals'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { postgres, until } from '../../../support/services/index.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

it('lets the process exit after stop, although the database has stopped responding', async () => {
  await using database = await (await postgres()).migratedDatabase('litebus_orders')
  const { hostname: host, port } = new URL(database.url)
  await using proxy = await startTcpProxy({ host, port: Number(port || 5432) })
  await using service = await startWorker('stopping-service', { DATABASE_URL: proxy.through(database.url) })
  let code: unknown
  void service.ended.then((ended) => (code = ended))
  proxy.stall()
  service.goOn()
  await until(() => code !== undefined, { timeoutMs: 180_000 })
  expect(code).toBe(0)
}, 300_000)
