import { expect, it } from '@jest/globals'
import { storePlace, type StorePlaceOptions } from '../src/index.ts'
import { bench } from './arrange.ts'

it('a store that can search loads no bodies, and gives the results of one that cannot', async () => {
  const { inbox, parkRows, redrive } = bench()
  await parkRows(3, 'A')
  const messageIds = await parkRows(2, 'B')
  const { groups } = await redrive().groups({ places: ['inbox'] })
  const resultsOf = (store: StorePlaceOptions['store']) => {
    const tool = redrive({ places: [storePlace({ store })] })
    const filters = [
      {},
      { messageIds },
      { groups: [groups[1]?.groupId ?? ''] },
      { groups: ['unknown'] },
      { offsets: [] },
    ]
    return Promise.all(
      filters.flatMap((filter) => [
        tool.list(filter),
        tool.groups(filter),
        tool.plan({ ...filter, redriveId: 'r' }),
      ]),
    )
  }
  const basic = { ...inbox }
  delete basic.deadLetters
  expect(await resultsOf({ ...inbox, query: () => Promise.reject(new Error('loads bodies')) })).toEqual(
    await resultsOf(basic),
  )
})
