import { expect, it } from '@jest/globals'
import { storePlace } from '../src/index.ts'
import { bench } from './arrange.ts'

it('selects, groups and plans the dead letters of a store without loading their bodies', async () => {
  const { inbox, parkRows, redrive } = bench()
  await parkRows(3, 'A')
  const messageIds = await parkRows(2, 'B')
  const store = { ...inbox, query: () => Promise.reject(new Error('loads bodies')) }
  const tool = redrive({ places: [storePlace({ store })] })
  const ofB = (await tool.groups({})).groups.find(({ failure }) => failure.code === 'B')?.groupId ?? ''
  for (const [filter, count] of [
    [{}, 5],
    [{ messageIds }, 2],
    [{ groups: [ofB] }, 2],
    [{ groups: ['unknown'] }, 0],
    [{ offsets: [] }, 0],
  ] as const) {
    const counts = [await tool.groups(filter), await tool.plan({ ...filter, redriveId: 'r' })].map(
      ({ groups }) => groups.reduce((sum, group) => sum + group.count, 0),
    )
    expect([(await tool.list(filter)).length, ...counts]).toEqual([count, count, count])
  }
})
