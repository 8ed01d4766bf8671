import { expect, it } from '@jest/globals'
import type { RedriveRecord } from '@litebus/core/adapter'
import { createRedrive, type RedriveOptions } from '../src/index.ts'
import { approval, bench, source } from './arrange.ts'

const fast = { approval: approval(), watchMs: 0, ratePerSecond: 1e6 }

const line = (over: Partial<RedriveRecord>): RedriveRecord => ({
  redriveId: 'earlier',
  at: new Date(),
  approver: 'a',
  reason: 'b',
  place: source,
  letterId: 'x',
  messageId: 'x',
  groupId: 'x',
  step: 'settled',
  ...over,
})

it('is queried only for the dead letters in question', async () => {
  const { park, redrive, audit } = bench()
  const [messageId = ''] = await park(1)
  await audit.append([line({}), line({ messageId, letterId: 'older' })])
  const asked: RedriveRecord[] = []
  const watched: RedriveOptions['audit'] = {
    ...audit,
    async *read(filter) {
      for await (const record of audit.read(filter)) {
        asked.push(record)
        yield record
      }
    },
  }
  const { groups } = await redrive({ audit: watched }).plan({ places: [source], maxRedrives: 2 })
  expect(asked.map((record) => record.messageId)).toEqual([messageId])
  expect(groups).toHaveLength(1)
})

it('has its expired records deleted by the next redrive, and keeps newer ones', async () => {
  const { park, redrive, audit } = bench()
  await park(1)
  const daysAgo = (days: number): Date => new Date(Date.now() - days * 86_400_000)
  await audit.append([line({ at: daysAgo(366) }), line({ at: daysAgo(364), letterId: 'young' })])
  const tool = redrive()
  const plan = await tool.plan({ places: [source] })
  expect(audit.records).toHaveLength(2)
  await tool.execute(plan, fast)
  expect(audit.records.map(({ letterId, step }) => [letterId === 'young', step])).toEqual([
    [true, 'settled'],
    [false, 'intended'],
    [false, 'published'],
    [false, 'settled'],
  ])
  expect(() => createRedrive({ places: [], audit, auditRetentionMs: Number.NaN })).toThrow(
    /expected auditRetentionMs to be a time/,
  )
})

it('reports on resume the dead letters that were started and are now missing', async () => {
  const { park, redrive, audit } = bench()
  await park(1)
  const redriveId = 'ended'
  await audit.append([
    line({ redriveId, letterId: 'held', step: 'intended' }),
    line({ redriveId, letterId: 'done', step: 'intended' }),
    line({ redriveId, letterId: 'done' }),
  ])
  const { notes } = await redrive().plan({ places: [source], redriveId })
  expect(notes).toContainEqual(
    expect.stringMatching(/^orders.dead: 1 dead letter that this redrive had started is missing/),
  )
})

it('keeps a redrive whose dead letters are gone from being reported as complete', async () => {
  const { park, redrive, transport, audit } = bench()
  await park(2)
  const tool = redrive()
  const plan = await tool.plan({ places: [source] })
  const other = await transport.consumer.subscribe({ source, maxInFlight: 10 }, () => undefined)
  const { groups } = await tool.execute(plan, fast)
  await other.stop({ budgetMs: 0 })
  expect(groups).toMatchObject([
    {
      chosen: 2,
      moved: 0,
      kept: { GONE_MEANWHILE: 2 },
      stoppedBecause: expect.stringContaining('another process') as unknown,
    },
  ])
  expect(audit.records).toEqual([])
})
