import { expect, it } from '@jest/globals'
import { storePlace, type StorePlaceOptions } from '../src/index.ts'
import { approval, bench } from './arrange.ts'

it.each([
  ['purge', 'requeue', [1]],
  ['redrive', 'purge', [1]],
  ['purge', 'purge', [0, 1, 2]],
  ['redrive', 'requeue', [0, 1, 2]],
] as const)('a %s does not audit rows that another %s took just before', async (own, other, slots) => {
  const { inbox, parkRows, redrive, audit } = bench()
  const ids = await parkRows(3, 'A')
  const taken = slots.map((slot) => ids[slot] ?? '')
  const interfere = () => inbox[other]({ ids: taken })
  const store: StorePlaceOptions['store'] = {
    ...inbox,
    requeue: (...given) => interfere().then(() => inbox.requeue(...given)),
    purge: (...given) => interfere().then(() => inbox.purge(...given)),
  }
  const tool = redrive({ places: [storePlace({ store, principal: 'operator' })] })
  const plan = await tool.plan()
  if (own === 'purge') await tool.purge(plan, { approval: approval() })
  else await tool.execute(plan, { approval: approval(), stages: [3], watchMs: 0 })
  expect(ids.map((id) => audit.records.findLast(({ messageId }) => messageId === id))).toMatchObject(
    ids.map((id) => (taken.includes(id) ? { step: 'kept', outcome: 'GONE_MEANWHILE' } : { step: 'settled' })),
  )
})
