import { storeConformance, type StoreSuiteOptions } from '@litebus/conformance'
import pg from 'pg'
import { until } from '../../../integration-tests/support/services/index.ts'
import { migratedSchema, ownDatabase, postgresBinding, realTime, type OpenTime } from './postgres-fixture.ts'

/** What the checker demands of a run of its default duration, three seconds. */
const leastHandled = 30

/**
 * The checker ends its run by real time, which a stall can use up. Its first wait is that of the loop that ends the run,
 * so that wait lasts until the workers have made progress. If they make none, the checker reports it.
 */
const checkerTime: OpenTime = (scope, url) => {
  const time = realTime()
  const pool = new pg.Pool({ connectionString: url, max: 1 })
  scope.defer(() => pool.end())
  const handled = `select from ${migratedSchema}.outbox_done limit ${String(leastHandled)}`
  let hasWaited = false
  return {
    ...time,
    pass(ms) {
      if (hasWaited) return time.pass(ms)
      hasWaited = true
      return until(async () => (await pool.query(handled)).rowCount === leastHandled).catch(() => undefined)
    },
  }
}

/** The store suite on a held clock. Only the cases whose waits let concurrent workers run are on real time. */
export function postgresStoreSuite(
  adapter: string,
  openDatabase = ownDatabase,
  options: StoreSuiteOptions = {},
): ReturnType<typeof storeConformance> {
  const suiteOn = (openTime?: OpenTime) =>
    storeConformance(postgresBinding(adapter, openDatabase, openTime), options)
  const concurrent = [
    ...suiteOn(realTime).cases.filter(({ title }) => title.startsWith('work signal')),
    ...suiteOn(checkerTime)
      .cases.filter(({ title }) => title.startsWith('randomized checker'))
      // After the run, the workers still have to empty the backlog.
      .map((one) => ({ ...one, timeoutMs: (options.checkerMs ?? 0) + 180_000 })),
  ]
  const suite = suiteOn()
  return {
    ...suite,
    cases: suite.cases.map((one) => concurrent.find(({ title }) => title === one.title) ?? one),
  }
}
