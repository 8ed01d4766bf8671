import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createBus, type BusStorage } from '@litebus/bus'
import { isLiteBusError, silentLogger as logger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { postgresStorage } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { handlers, paid, payout, writingCalls } from '../../../support/operations/writing-calls.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { startMysqlCluster } from '../../../support/services/mysql/start-mysql-cluster.ts'
import { startPostgresCluster } from '../../../support/services/postgres/start-postgres-cluster.ts'

/** A primary with a synchronous standby. */
interface Cluster extends AsyncDisposable {
  readonly url: string
  readonly open: () => BusStorage<unknown> & AsyncDisposable
  readonly countWaitingCommits: () => Promise<number>
  readonly cutOff: () => void
  readonly reconnect: () => void
  readonly restart: () => Promise<void>
}

const patient = { statementTimeoutMs: 600_000, logger }
const patiently = { timeoutMs: 60_000, intervalMs: 20 }

function describeRepeats(name: string, start: () => Promise<Cluster>): void {
  describe(`on ${name}`, () => {
    let cluster: Cluster
    beforeAll(async () => {
      cluster = await start()
    }, 240_000)
    afterAll(async () => cluster[Symbol.asyncDispose]())

    /** Arranges each call on a storage of its own, so that it has connections although the other calls wait. */
    async function arrange(scope: AsyncDisposableStack, service: string) {
      const transport = memoryTransport({ broker: memoryBroker() })
      const options = () => ({ service, storage: scope.use(cluster.open()), logger })
      const cli = async (...words: string[]) => {
        const { code, err } = await litebus([...words, '--database', cluster.url, '--service', service])
        if (code !== 0) throw new Error(err)
      }
      await using worker = createBus({ ...options(), handlers })
      await worker.start()
      const calls = new Map<string, () => Promise<unknown>>()
      for (const [key, arrangeCall] of writingCalls) {
        const bus = createBus({ ...options(), handlers, publishes: [paid], transport })
        // The first send of a bus can write more than its message.
        await bus.send(payout, 'first')
        calls.set(key, await arrangeCall({ bus, key, cli }))
      }
      return calls
    }

    /** Starts one call after the other, each when the previous one waits in its commit. Returns those that have answered instead. */
    async function answersWithoutStandby(calls: Map<string, () => Promise<unknown>>) {
      const answered: string[] = []
      let started = 0
      const stop = new AbortController()
      // After a restart, a call can find its connection closed.
      const repeat = (call: () => Promise<unknown>): Promise<unknown> =>
        call().catch((error: unknown) =>
          isLiteBusError(error, 'STORE_UNAVAILABLE') && !stop.signal.aborted ? repeat(call) : error,
        )
      try {
        for (const [key, call] of calls) {
          started += 1
          void repeat(call).then((answer) =>
            answered.push(answer instanceof Error ? `${key}: ${answer.message}` : key),
          )
          await until(async () => (await cluster.countWaitingCommits()) + answered.length >= started, {
            ...patiently,
            expectation: `"${key}" to answer or to wait for the standby (answered so far: ${answered.join(', ')})`,
          })
        }
        return [...answered]
      } finally {
        stop.abort()
      }
    }

    // MySQL logs no further commit while one waits, so there a restart reveals only the first of the interrupted calls.
    it.each(['interrupted', 'completed'])(
      'no repeated call confirms anything, if its first call was %s',
      async (first) => {
        await using scope = new AsyncDisposableStack()
        const calls = await arrange(scope, first)
        if (first === 'completed') for (const call of calls.values()) await call()
        cluster.cutOff()
        scope.defer(async () => {
          cluster.reconnect()
          await until(async () => (await cluster.countWaitingCommits()) === 0, patiently)
        })
        const firstAnswers = first === 'interrupted' ? await answersWithoutStandby(calls) : []
        expect(firstAnswers).toEqual([])
        await cluster.restart()
        expect(await answersWithoutStandby(calls)).toEqual([])
      },
      300_000,
    )
  })
}

await describeWithServices(
  'a primary whose standby is cut off',
  ['startPostgresNode'],
  ({ startPostgresNode }) => {
    describeRepeats('PostgreSQL', async () => {
      const cluster = await startPostgresCluster(startPostgresNode)
      await cluster.requireStandby()
      return {
        ...cluster,
        open: () => postgresStorage({ connection: cluster.url, listen: false, ...patient }),
        countWaitingCommits: async () =>
          (await cluster.onPrimary("select pid from pg_stat_activity where wait_event = 'SyncRep'")).length,
        restart: () => cluster.primary.kill().then(() => cluster.primary.start()),
      }
    })
  },
)

await describeWithServices('a source whose replica is cut off', ['startMysqlNode'], ({ startMysqlNode }) => {
  for (const flavour of ['MySQL', 'MariaDB'] as const)
    describeRepeats(flavour, async () => {
      const cluster = await startMysqlCluster(startMysqlNode, flavour)
      const commits =
        "SELECT id FROM information_schema.processlist WHERE user = 'app' AND info LIKE 'COMMIT%'"
      return {
        ...cluster,
        open: () => mysqlStorage({ connection: cluster.url, isolation: 'read committed', ...patient }),
        countWaitingCommits: async () => (await cluster.onSource(commits)).length,
        restart: () => cluster.source.kill().then(() => cluster.source.start()),
      }
    })
})
