import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { storePlace, type RedriveRequest } from '../src/index.ts'
import { approval, bench } from './arrange.ts'

/** One key with three cancelled messages, and then a failed one. */
async function arrange() {
  const { inbox, operations } = memoryStorage()
  const cancelled = [uuidV7(), uuidV7(), uuidV7()]
  const message = {
    contractName: 'a',
    contractVersion: 1,
    body: Buffer.from('1'),
    orderingKey: 'k',
    tenantId: 't',
  }
  await inbox.append([...cancelled, uuidV7()].map((id) => ({ id, ...message })))
  await operations.work.changeMessages(
    { action: 'cancel', axis: 'inbox', filter: { ids: cancelled } },
    { actor: 'ann', reason: 'unwanted', subject: '' },
    { limit: 9 },
  )
  const { envelopes } = await inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 9 })
  await inbox.settle(
    envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'X' })),
  )
  const tool = bench().redrive({ places: [storePlace({ store: inbox, principal: 'operator' })] })
  return { tool, cancelled, left: async () => (await tool.list()).map(({ messageId }) => messageId) }
}

const pace = { approval: approval(), watchMs: 0, stages: [] }

it.each<RedriveRequest>([
  {},
  { contracts: ['a'] },
  { tenants: ['t'] },
  { orderingKeys: ['k'] },
  { from: new Date(0) },
  { limit: 2 },
])('leaves cancelled messages out of a redrive of %j, and moves the rest of their key', async (request) => {
  const { tool, cancelled, left } = await arrange()
  const plan = await tool.plan(request)
  const complete = {
    cancelledCount: 3,
    refusedCount: 0,
    cutOff: [],
    notes: [expect.stringContaining('3 cancelled')],
  }
  expect(plan).toMatchObject({ count: 1, ...complete })
  expect((await tool.execute(plan, pace)).groups).toMatchObject([{ chosen: 1, moved: 1 }])
  expect(await left()).toEqual(cancelled)
  expect(await tool.plan(request)).toMatchObject({ count: 0, ...complete })
})

it.each(['messageIds', 'sourceIds', 'groups'])(
  'revives cancelled messages that %s selects',
  async (field) => {
    const { tool, cancelled, left } = await arrange()
    const causes = (await tool.groups({ messageIds: cancelled })).groups.map(({ groupId }) => groupId)
    await tool.execute(await tool.plan({ [field]: field === 'groups' ? causes : cancelled }), pace)
    expect(await left()).toHaveLength(1)
  },
)

it('purges cancelled messages with the others', async () => {
  const { tool } = await arrange()
  expect(await tool.purge(await tool.plan({ forPurge: true }), { approval: approval() })).toBe(4)
})
