/* Runs the model test on both stores. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { postgres } from '../services/index.ts'
import type { History } from './history.ts'
import { ruleNames, type RuleName, type Verdict } from './model.ts'
import { remotePartitions, sparePartition, withTenantLimits } from './partitions.ts'
import { plantInClaim, postgresWorld, prepareDatabase } from './postgres-world.ts'
import { runHistory } from './run-history.ts'
import type { Scenario } from './scenarios/scenario.ts'
import { memoryWorld } from './worlds.ts'

/** For one history on a loaded machine. */
export const timeoutMs = 300_000

const needDatabase: readonly RuleName[] = [
  'lockTable',
  'rereads',
  'wakeUps',
  'restores',
  'claims',
  'unknownCommits',
]
const needExactTime: readonly RuleName[] = ['maxWait', 'ticks', 'pauses', 'reasons']

export interface Store {
  readonly name: 'memory' | 'postgres' | 'partitions'
  /** The rules that apply to it. */
  readonly rules: readonly RuleName[]
  /** `plant` changes the text of the function `a.inbox_claim` for this run. */
  readonly run: (history: History, plant?: (source: string) => string) => Promise<Verdict>
}

export function describeMemory(define: (store: Store) => void): void {
  describe('in memory', () => {
    define({
      name: 'memory',
      rules: ruleNames.filter((rule) => !needDatabase.includes(rule)),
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

export function describeScenarios(scenarios: readonly Scenario[]): void {
  const hasTwo = scenarios.some(({ history }) => history.services.length > 1)
  const define = ({ name, rules, run }: Store): void => {
    const hasVariants = name === 'memory' || process.env['LITEBUS_LONG'] === '1'
    const selected = scenarios.filter(({ isVariant }) => hasVariants || !isVariant)
    it.each(selected.map((one) => [one.name, one] as const))(
      '%s',
      async (_, { history, judges }) => {
        const { broken, judged } = await run(history)
        const unjudged = judges.filter((rule) => rules.includes(rule) && !judged.includes(rule))
        expect({ broken, unjudged }).toEqual({ broken: [], unjudged: [] })
      },
      timeoutMs,
    )
  }
  describeMemory(define)
  describePostgres('postgres', hasTwo ? ['a', 'b'] : ['a'], define)
}
