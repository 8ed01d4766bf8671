import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage } from '@litebus/storage-postgres'
import { startWorker, type WorkerProcess } from '../../../support/processes/worker-process.ts'
import { postgres, until } from '../../../support/services/index.ts'

const server = await postgres()
const backlog = process.env['LITEBUS_LONG'] === '1' ? 100_000 : 5000

test('three processes keep to the limit of each tenant and pass a backlog, also after one is killed', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const leases: { worker: number; tenants: string[] }[] = []
  const open = new Map<ServerResponse, { worker: number; tenant: string }>()
  const answered: string[] = []
  let killed = -1
  let isHolding = false
  let mostOpen = 0
  const callsOf = (tenant: string) =>
    [...open.values()].filter((call) => call.tenant === tenant && call.worker !== killed)
  const answer = (response: ServerResponse): void => {
    answered.push(String(open.get(response)?.tenant))
    open.delete(response)
    response.writeHead(204).end()
  }
  const api = scope.use(
    createServer((request, response) => {
      const [, index, kind, tenant = ''] = String(request.url).split('/')
      const worker = Number(index)
      if (kind === 'call') {
        open.set(response, { worker, tenant })
        mostOpen = Math.max(mostOpen, callsOf(tenant).length)
        setTimeout(() => {
          if (!isHolding && open.has(response)) answer(response)
        }, 20)
        return
      }
      if (kind === 'leasing') leases.push({ worker, tenants: [] })
      else leases.findLast((lease) => lease.worker === worker)?.tenants.push(...tenant.split(','))
      response.writeHead(204).end()
    }).listen(0, '127.0.0.1'),
  )
  // After a stall, an idle timeout could reset a request, and the worker would lose the leases that it reports.
  api.keepAliveTimeout = 180_000
  await once(api, 'listening')
  const { port } = api.address() as AddressInfo
  const workers: WorkerProcess[] = []
  for (const index of ['0', '1', '2']) {
    const env = { DATABASE_URL: url, API_URL: `http://127.0.0.1:${String(port)}/${index}` }
    workers.push(scope.use(await startWorker('tenant-worker', env)))
  }
  const { inbox } = scope.use(postgresStorage({ connection: url }))
  const send = (tenantId: string, length: number) =>
    inbox.append(
      Array.from({ length }, (_, n) => ({
        id: uuidV7(),
        contractName: 'call',
        contractVersion: 1,
        tenantId,
        body: Buffer.from('1'),
        ...(n % 2 === 0 && { orderingKey: String(n) }),
      })),
    )
  async function expectPromptTurn(tenant: string): Promise<void> {
    await send(tenant, 6)
    const sentAt = leases.length
    await until(() => answered.filter((one) => one === tenant).length >= 6, {
      expectation: 'all calls of a small tenant',
      timeoutMs: 60_000,
    })
    const own = leases.findIndex(({ tenants }) => tenants.includes(tenant))
    const passing = leases.slice(sentAt, own).filter(({ tenants }) => tenants.includes('busy'))
    expect(own).toBeGreaterThan(0)
    expect(passing.length).toBeLessThanOrEqual(2)
  }

  for (let sent = 0; sent < backlog; sent += 5000) await send('busy', 5000)
  for (const tenant of 'abc') await expectPromptTurn(tenant)

  isHolding = true
  await until(() => callsOf('busy').length === 2, {
    expectation: 'both slots to be in use',
    timeoutMs: 60_000,
  })
  killed = Number(callsOf('busy')[0]?.worker)
  await workers[killed]?.kill()
  await until(() => callsOf('busy').length === 2, {
    expectation: 'its slots to return before any lease expires',
    timeoutMs: 60_000,
  })
  isHolding = false
  for (const response of open.keys()) answer(response)

  for (const tenant of 'xyz') await expectPromptTurn(tenant)
  expect(mostOpen).toBe(2)
}, 180_000)
