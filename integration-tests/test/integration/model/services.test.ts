/* The model test of whole services; see docs/contributing/model-test.md. */
import { describe, expect, it } from '@jest/globals'
import { histories } from '../../../support/model/history.ts'
import { runHistory } from '../../../support/model/run-history.ts'
import { memoryWorld, postgresWorld, type World } from '../../../support/model/worlds.ts'
import { fc } from '../../../support/random/fast-check.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const minute = 60_000
const { LITEBUS_LONG: long, LITEBUS_MODEL_MINUTES: minutes = long === '1' ? '10' : '0' } = process.env
/** Without a duration, a fixed number of histories runs, and the time only limits the shrinking of a failure. */
const durationMs = Number(minutes) * minute
const limitMs = durationMs || 5 * minute

async function check(numRuns: number, open: () => World | Promise<World>): Promise<string | undefined> {
  let running: Promise<unknown> | undefined
  const run = async (history: Parameters<typeof runHistory>[0]): Promise<void> => {
    await using world = await open()
    const broken = await runHistory(history, world)
    if (broken.length > 0) throw new Error(broken.join('\n'))
  }
  const result = await fc.check(
    fc.asyncProperty(histories, (history) => (running = run(history))),
    {
      numRuns: durationMs > 0 ? Infinity : numRuns,
      plugins: [fc.interruptAfterTimeLimit(limitMs)],
      includeErrorInReport: true,
    },
  )
  await Promise.allSettled([running])
  if (durationMs > 0)
    process.stderr.write(`${String(result.numRuns)} histories, seed ${String(result.seed)}\n`)
  return fc.defaultReportMessage(result)
}

describe('generated histories keep the guarantees', () => {
  it(
    'in memory',
    async () => {
      expect(await check(60, memoryWorld)).toBeUndefined()
    },
    limitMs + 5 * minute,
  )

  it(
    'on PostgreSQL',
    async () => {
      await using database = await server.createDatabase()
      expect(await check(4, () => postgresWorld(database.url))).toBeUndefined()
    },
    limitMs + 5 * minute,
  )
})

it('a group that returns gets the events of instances that still remove it', async () => {
  const handler = { group: 'audit', kind: 'transactional' } as const
  const broken = await runHistory(
    {
      broker: 'none',
      services: [{ instances: 1, handlers: [{ ...handler, contract: 'paid' }] }],
      commands: [
        { on: 0, deploy: { remove: 0 } },
        { on: 0, deploy: { add: { ...handler, contract: 'placed' } } },
        { on: 0, request: [{ send: 'placed' }] },
      ],
    },
    memoryWorld(),
  )
  expect(broken).toEqual([])
})

it('a message that a stopping instance has just released is not stalled', async () => {
  const handler = { contract: 'placed', kind: 'transactional' } as const
  const broken = await runHistory(
    {
      broker: 'none',
      services: [{ instances: 1, handlers: [] }],
      commands: [
        {
          on: 0,
          request: [{ send: 'job', key: 'k1', batchOf: 2, busyMs: 100, fails: ['reject'] }, { send: 'job' }],
        },
        { on: 0, deploy: { add: { ...handler, group: 'default' } } },
        { on: 0, deploy: { add: { ...handler, group: 'audit' } } },
        { on: 0, redrive: true },
        { on: 0, rollout: 'finish' },
        { on: 0, waitMs: 10 },
      ],
    },
    memoryWorld(),
  )
  expect(broken).toEqual([])
})
it.each(['concurrency', 'tenantConcurrency', 'tenantRate'] as const)(
  'a backlog keeps its priorities under the limit %s, and in a move',
  async (limit) => {
    const backlog = { on: 0, backlog: 'scattered', tenants: true, priorities: true } as const
    const services = [
      { instances: 1, limit, handlers: [{ contract: 'job', group: 'mail', kind: 'plain' }] },
    ] as const
    const move = [
      { on: 0, deploy: { move: 0, to: 'audit' } },
      { on: 0, rollout: 'finish' },
    ] as const
    for (const commands of [[backlog], [backlog, ...move]])
      expect(await runHistory({ broker: 'none', services, commands }, memoryWorld())).toEqual([])
  },
)
