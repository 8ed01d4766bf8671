import { fork, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { onSources } from '../../../support/processes/on-sources.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { seededRandom } from '../../../support/random/seeded-random.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { by } from '../../../support/storages/workflow-service.ts'
import { collect, dropped, finished, noted } from '../../../support/workflows/keyed-service.ts'

const program = new URL('../../../fixtures/workers/keyed-worker.ts', import.meta.url)
const tenants = ['acme', 'zenith']
const writes = 240

/** A write, in the order in which the test has made it. */
interface Write {
  readonly kind: 'job' | 'note' | 'drop'
  readonly tenantId: string
  readonly keys: readonly string[]
  readonly n: number
}

/** The rule: a job gets the later events of its tenant that share a key with it. */
function expectedEnd(job: Write, all: readonly Write[]): object {
  const events = all.filter(
    ({ kind, n, tenantId, keys }) =>
      kind !== 'job' && n > job.n && tenantId === job.tenantId && keys.some((key) => job.keys.includes(key)),
  )
  return events.some(({ kind }) => kind === 'drop')
    ? { state: 'cancelled' }
    : { state: 'succeeded', result: events.map(({ n }) => n) }
}

describe.each(storageKinds.filter((kind) => kind !== 'memory'))(
  'jobs and events in random order in %s',
  (kind) => {
    describeSeeds((seed) => {
      it('end as the rule says, despite kills, pauses and late commits', async () => {
        const random = seededRandom(seed)
        const below = (limit: number): number => Math.floor(random() * limit)
        await using database = await testDatabase(kind)
        await using scope = new AsyncDisposableStack()
        const kill = async (worker: ChildProcess): Promise<void> => {
          if (worker.kill('SIGKILL')) await once(worker, 'exit')
        }
        const startWorker = async (): Promise<ChildProcess> => {
          const worker = scope.adopt(fork(program, [database.url], { execArgv: [...onSources] }), kill)
          await once(worker, 'message')
          return worker
        }
        const workers = await Promise.all([startWorker(), startWorker()])
        const sender = scope.use(
          createBus({
            storage: database.open(),
            sends: [collect],
            publishes: [noted, dropped, finished],
            logger,
          }),
        )
        const operations = createOperations({ storage: sender.storage, logger })

        const all: Write[] = []
        const ids = new Map<Write, string>()
        const store = async (write: Write): Promise<void> => {
          const { tenantId, keys, n } = write
          if (write.kind === 'job') ids.set(write, (await sender.send(collect, { keys, n }, { tenantId })).id)
          else await sender.publish(write.kind === 'note' ? noted : dropped, { keys, n }, { tenantId })
          all.push(write)
        }
        // Overlapping transactions have no defined order, so a user with an open one gets no other write.
        const open = new Map<string, { readonly until: number; readonly commit: () => Promise<void> }>()
        const storeLate = async (owner: string, write: Write): Promise<void> => {
          const [written, mayCommit] = [Promise.withResolvers<unknown>(), Promise.withResolvers<unknown>()]
          const ended = sender.transaction(() =>
            store(write)
              .then(written.resolve)
              .then(() => mayCommit.promise),
          )
          const commit = async (): Promise<void> => {
            mayCommit.resolve(undefined)
            await ended
            open.delete(owner)
          }
          scope.defer(commit)
          open.set(owner, { until: write.n + 10 + below(60), commit })
          await Promise.race([written.promise, ended])
        }
        for (let n = 0; n < writes; n++) {
          for (const { until, commit } of open.values()) if (until <= n) await commit()
          const paused = { group: Math.floor(n / 60) % 2 === 0 ? 'collect-events' : 'default', ...by }
          if (n % 60 === 10) await operations.pause(paused)
          if (n % 60 === 40) await operations.resume(paused)
          if (n % 80 === 50) {
            const which = below(2) as 0 | 1
            await kill(workers[which])
            workers[which] = await startWorker()
          }
          const [tenantId = '', user, booking] = [tenants[below(2)], `user ${String(below(4))}`, below(3)]
          const [choice, isLate] = [random(), random() < 0.1 && open.size < 2]
          if (open.has(tenantId + user)) continue
          const keys = [`${user} booking ${String(booking)}`, user]
          const write: Write =
            choice < 0.45
              ? { kind: 'job', tenantId, keys, n }
              : {
                  kind: choice < 0.92 ? 'note' : 'drop',
                  tenantId,
                  keys: keys.slice(0, random() < 0.7 ? 1 : 2),
                  n,
                }
          await (isLate ? storeLate(tenantId + user, write) : store(write))
        }
        for (const { commit } of open.values()) await commit()
        for (const tenantId of tenants) await sender.publish(finished, null, { tenantId })

        const ends = await Promise.all(
          [...ids.values()].map((id) => sender.jobOf(collect, id).wait({ timeoutMs: 120_000 })),
        )
        expect(ends).toEqual([...ids.keys()].map((job) => expectedEnd(job, all)))
        expect(new Set(ends.map(({ state }) => state))).toEqual(new Set(['succeeded', 'cancelled']))
        expect((await sender.storage.inbox.query({ states: ['parked'] })).records).toEqual([])
      }, 240_000)
    })
  },
)
