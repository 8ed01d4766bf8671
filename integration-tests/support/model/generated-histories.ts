/* The model test with generated histories; see docs/contributing/model-test.md. */
import { relative } from 'node:path'
import { inspect } from 'node:util'
import { expect, it } from '@jest/globals'
import { historiesOf, variations } from './generator.ts'
import type { History } from './history.ts'
import type { RuleName } from './model.ts'
import { transportFaults } from './scenarios/services.ts'
import { canPlay, timeoutMs, type Store } from './suites.ts'
import { fc } from '../random/fast-check.ts'

const {
  LITEBUS_LONG: long,
  LITEBUS_MODEL_MINUTES: minutes = long === '1' ? '10' : '0',
  LITEBUS_MODEL_SHRINK: shrink,
  LITEBUS_MODEL_HISTORIES: count,
  LITEBUS_MODEL_CONTAINING: wanted = '',
  LITEBUS_MODEL_REPLAY: replayed,
} = process.env
/** Without a duration, a fixed number of histories runs, and the time only limits the shrinking of a failure. */
const durationMs = Number(minutes) * 60_000
const limitMs = durationMs || Number(count ?? 2) * timeoutMs
const shortRuns = {
  memory: { histories: 25, commands: 30 },
  postgres: { histories: 6, commands: 12 },
  mysql: { histories: 6, commands: 12 },
  partitions: { histories: 5, commands: 24 },
}
/** The rules that even a short run must reach. The scenarios reach all. */
const basicRules: readonly RuleName[] = [
  'transactions',
  'effects',
  'identity',
  'order',
  'lastEffects',
  'timers',
  'progress',
]

/** The command that runs one history in the current test. Unlike a seed, it outlasts changes of the generator. */
function replayCommand(history: History): string {
  const { testPath = '', currentTestName = '' } = expect.getState()
  return `LITEBUS_MODEL_REPLAY='${JSON.stringify(history)}' npx pnpm@12 jest ${relative('.', testPath)} -t '${currentTestName}'`
}

export function testHistories(store: Store): void {
  const { name, run } = store
  it(
    'two services keep the guarantees through the faults of their transport',
    async () => {
      expect(await run(transportFaults)).toMatchObject({
        broken: [],
        judged: expect.arrayContaining(['effects', 'order']),
      })
    },
    timeoutMs,
  )

  it(
    'generated histories keep the guarantees',
    async () => {
      const unjudged = new Set(basicRules)
      let running: Promise<unknown> | undefined
      const check = async (history: History): Promise<void> => {
        const { broken, judged } = await run(history).catch((error: unknown) => ({
          broken: [inspect(error)],
          judged: [],
        }))
        for (const rule of judged) unjudged.delete(rule)
        if (broken.length > 0) throw new Error([...broken, `Replay: ${replayCommand(history)}`].join('\n'))
      }
      if (replayed !== undefined) return check(JSON.parse(replayed) as History)
      // Scenarios count on the slots and limits of a single store.
      const inputs =
        durationMs > 0 && name !== 'partitions'
          ? fc.oneof(
              { arbitrary: historiesOf(30), weight: 3 },
              variations.filter((history) => canPlay(store, history)),
            )
          : historiesOf(durationMs > 0 ? 30 : shortRuns[name].commands)
      const printRuns: fc.UniversalPlugin = () => ({
        onAllRunsComplete({ numRuns, seed }) {
          if (durationMs > 0 || count !== undefined)
            process.stderr.write(`${String(numRuns)} histories, seed ${String(seed)}\n`)
        },
      })
      const selected = inputs.filter((history) => JSON.stringify(history).includes(wanted))
      await fc
        .assert(
          fc.property(fc.noBias(selected), (history) => (running = check(history))),
          {
            numRuns: durationMs > 0 ? Infinity : Number(count ?? shortRuns[name].histories),
            plugins: [
              fc.interruptAfterTimeLimit(limitMs),
              printRuns,
              fc.defaultReporter({ includeErrorInReport: true }),
            ],
            noDefaultPlugins: true,
            endOnFailure: shrink === '0',
          },
        )
        .finally(() => Promise.allSettled([running]))
      expect([...unjudged]).toEqual([])
    },
    limitMs + timeoutMs,
  )
}
