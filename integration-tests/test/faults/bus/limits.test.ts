import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test } from '@jest/globals'
import type { InboxStore } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage } from '@litebus/storage-postgres'
import { startWorker, type WorkerProcess } from '../../../support/processes/worker-process.ts'
import { eventually, postgres } from '../../../support/services/index.ts'

const server = await postgres()

const untilAllSucceed = (inbox: Pick<InboxStore, 'statusCounts'>) =>
  eventually(
    async () => {
      expect(await inbox.statusCounts()).toMatchObject({
        awaiting: 0,
        leased: 0,
        retryScheduled: 0,
        parked: 0,
      })
    },
    { expectation: 'all messages to succeed before any lease expires', timeoutMs: 120_000, intervalMs: 500 },
  )

test('three processes stay within the limits of an API, and a killed one frees its slots', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const workers: WorkerProcess[] = []
  const arrivals: number[] = []
  const answered = new Set<unknown>()
  const open = new Set<{ readonly worker: number }>()
  let killed: number | undefined
  let mostOpen = 0
  const api = scope.use(
    createServer((request, response) => {
      const [, worker = -1, id] = String(request.url).split('/').map(Number)
      const call = { worker }
      const count = arrivals.push(performance.now())
      open.add(call)
      mostOpen = Math.max(mostOpen, [...open].filter((other) => other.worker !== killed).length)
      if (count === 50) {
        killed = worker
        void workers[worker]?.kill()
        return
      }
      // The first calls are slow, so that the rate alone would allow five at a time.
      setTimeout(
        () => {
          open.delete(call)
          answered.add(id)
          response.writeHead(204).end()
        },
        count <= 10 ? 500 : 0,
      )
    }).listen(0, '127.0.0.1'),
  )
  await once(api, 'listening')
  const { port } = api.address() as AddressInfo
  for (const index of ['0', '1', '2']) {
    const env = { DATABASE_URL: url, API_URL: `http://127.0.0.1:${String(port)}/${index}` }
    workers.push(scope.use(await startWorker('limited-worker', env)))
  }
  const { inbox } = scope.use(postgresStorage({ connection: url }))
  await inbox.append(
    Array.from({ length: 200 }, (_, id) => ({
      id: uuidV7(),
      contractName: 'call',
      contractVersion: 1,
      group: 'api',
      body: Buffer.from(String(id)),
    })),
  )

  await untilAllSucceed(inbox)
  expect([answered.size, mostOpen]).toEqual([200, 2])
  // Ten leases start in a half-open second. Up to two earlier ones may reach the API late, however slow the machine is.
  const perSecond = arrivals.map((from) => arrivals.filter((at) => at >= from && at < from + 1000).length)
  expect(Math.max(...perSecond)).toBeLessThanOrEqual(10 + 2)
}, 180_000)

test('a process that is killed during a step frees the slot of its key, and no key exceeds its concurrency', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const workers: WorkerProcess[] = []
  const open = new Set<{ readonly worker: number; readonly key: number }>()
  let [calls, mostOfKey] = [0, 0]
  let killed: number | undefined
  const api = scope.use(
    createServer((request, response) => {
      const [, worker = -1, key = -1] = String(request.url).split('/').map(Number)
      const call = { worker, key }
      open.add(call)
      const ofKey = [...open].filter((other) => other.key === key && other.worker !== killed)
      mostOfKey = Math.max(mostOfKey, ofKey.length)
      if (++calls === 5) {
        killed = worker
        void workers[worker]?.kill()
      } else
        setTimeout(() => {
          open.delete(call)
          response.writeHead(204).end()
        }, 100)
    }).listen(0, '127.0.0.1'),
  )
  await once(api, 'listening')
  const { port } = api.address() as AddressInfo
  for (const index of ['0', '1']) {
    const env = { DATABASE_URL: url, API_URL: `http://127.0.0.1:${String(port)}/${index}` }
    workers.push(scope.use(await startWorker('limited-steps-worker', env)))
  }
  const { inbox } = scope.use(postgresStorage({ connection: url }))
  const job = { contractName: 'sync', contractVersion: 1 }
  await inbox.append(
    Array.from({ length: 12 }, (_, n) => ({ ...job, id: uuidV7(), body: Buffer.from(String(n)) })),
  )

  await untilAllSucceed(inbox)
  expect(calls).toBeGreaterThan(24)
  expect(mostOfKey).toBe(1)
  expect(await inbox.limits.countTickets('api', 100)).toBe(0)
}, 180_000)
