/* Runs the model test on each store. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { postgres } from '../services/index.ts'
import { expectPacketsInUse } from '../services/postgres/packet-use.ts'
import type { MysqlService, TestDatabase } from '../services/services.ts'
import { spread } from '../spread.ts'
import { withPatientParents } from '../workflows/patient-parents.ts'
import type { History } from './history.ts'
import { ruleNames, type RuleName, type Verdict } from './model.ts'
import { remotePartitions, sparePartition, withTenantLimits } from './partitions.ts'
import { mysqlWorld, prepareMysql } from './mysql-world.ts'
import { plantInClaim, postgresWorld, prepareDatabase } from './postgres-world.ts'
import { runHistory } from './run-history.ts'
import { twoLevels } from './scenarios/contention.ts'
import type { Scenario } from './scenarios/scenario.ts'
import { memoryWorld } from './worlds.ts'

/** For one history on a loaded machine. */
export const timeoutMs = 300_000

const needPostgres: readonly RuleName[] = [
  'lockTable',
  'rereads',
  'wakeUps',
  'restores',
  'claims',
  'unknownCommits',
]
const needExactTime: readonly RuleName[] = ['maxWait', 'ticks', 'pauses', 'reasons']

export interface Store {
  readonly name: 'memory' | 'postgres' | 'partitions' | 'mysql'
  /** The rules that apply to it. */
  readonly rules: readonly RuleName[]
  /** `plant` changes the text of the function `a.inbox_claim` for this run. */
  readonly run: (history: History, plant?: (source: string) => string) => Promise<Verdict>
}

export function describeMemory(define: (store: Store) => void): void {
  describe('in memory', () => {
    define({
      name: 'memory',
      rules: ruleNames.filter((rule) => !needPostgres.includes(rule)),
      run: (history) => runHistory(history, memoryWorld()),
    })
  })
}

export function describePostgres(
  name: 'postgres' | 'partitions',
  services: readonly string[],
  define: (store: Store) => void,
): void {
  const isPartitioned = name === 'partitions'
  const remote = isPartitioned ? [...remotePartitions, sparePartition] : []
  const schemas = services.flatMap((service) => [service, ...remote.map((one) => `${service}_${one}`)])
  describe(isPartitioned ? 'on three partitions' : 'on PostgreSQL', () => {
    let database: AsyncDisposable & { readonly url: string }
    expectPacketsInUse(5)
    beforeAll(async () => {
      database = await (await postgres()).createDatabase()
      await prepareDatabase(database.url, schemas)
    }, timeoutMs)
    afterAll(async () => {
      await database[Symbol.asyncDispose]()
    })
    define({
      name,
      rules: ruleNames.filter((rule) => !needExactTime.includes(rule)),
      async run(history, plant) {
        await using scope = new AsyncDisposableStack()
        if (plant) scope.use(await plantInClaim(database.url, plant))
        await using world = await postgresWorld(database.url)
        return await runHistory(isPartitioned ? withTenantLimits(history) : history, {
          ...world,
          isPartitioned,
        })
      },
    })
  })
}

/** To be called within `describeMysql`. */
export function mysqlStore(server: MysqlService, leaseOnWrite = false): Store {
  // InnoDB detects a deadlock at once, and chooses its victim itself, so a shared commit cannot give way to a request.
  const unjudged = [...needExactTime, ...needPostgres, 'deadlocks']
  const rules = ruleNames.filter((rule) => !unjudged.includes(rule))
  let database: TestDatabase
  beforeAll(async () => {
    database = await server.createDatabase()
    await prepareMysql(database.url, ['a', 'b'])
  }, timeoutMs)
  afterAll(async () => {
    await database[Symbol.asyncDispose]()
  })
  return {
    name: 'mysql',
    rules,
    async run(history) {
      await using world = await mysqlWorld(database.url, leaseOnWrite)
      const { broken, judged } = await runHistory(history, world)
      return { broken: broken.filter((text) => !text.startsWith('deadlocks: ')), judged }
    },
  }
}

/**
 * MySQL has no `enqueue`, and its pool keeps a connection for only one level of independent transactions. The commands for
 * lost claims, restores and previous packages do nothing there.
 */
export function canPlay({ name }: Store, { services, commands }: History): boolean {
  const hasTwoLevels = twoLevels.history.commands.some((command) => commands.includes(command))
  return name !== 'mysql' || !(hasTwoLevels || services.some(({ fromSql }) => fromSql))
}

export function testScenarios(store: Store, scenarios: readonly Scenario[]): void {
  const { name, rules, run } = store
  const selected = scenarios.filter(({ history }) => canPlay(store, history))
  if (name !== 'memory')
    for (const variants of Map.groupBy(selected, (one) => one.family ?? one.name).values()) spread(variants)
  it.each(selected.map((one) => [one.name, one] as const))(
    '%s',
    async (_, { history, judges }) => {
      const play = () => run(history)
      const { broken, judged } = await (judges.includes('localWakeUps') ? withPatientParents(play) : play())
      const unjudged = judges.filter((rule) => rules.includes(rule) && !judged.includes(rule))
      expect({ broken, unjudged }).toEqual({ broken: [], unjudged: [] })
    },
    timeoutMs,
  )
}

export function describeScenarios(scenarios: readonly Scenario[]): void {
  const hasTwo = scenarios.some(({ history }) => history.services.length > 1)
  const define = (store: Store): void => {
    testScenarios(store, scenarios)
  }
  describeMemory(define)
  describePostgres('postgres', hasTwo ? ['a', 'b'] : ['a'], define)
}
