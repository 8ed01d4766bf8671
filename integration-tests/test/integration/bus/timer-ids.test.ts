import { describe, expect, test } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { openInstallation } from '../../../support/operations/installation.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const moved = defineContract<string>({ name: 'moved', version: 1 })
const paid = defineContract<string>({ name: 'paid', version: 1 })

describe.each(storageKinds)('in %s', (kind) => {
  test.each([{}, { unique: true }, { maxWaitMs: 3_600_000 }])(
    'a timer with %j runs again, under the id of its receipt, if its purged cause returns',
    async (rules) => {
      await using data = await testStorage(kind)
      const [receipts, ran]: [string[], string[]] = [[], []]
      const handlers = [
        defineHandler({ contract: paid, handle: (_, context) => void ran.push(context.messageId) }),
        defineHandler({
          contract: moved,
          transactional: true,
          async handle(text, { schedule }) {
            receipts.push((await schedule(paid, text, { key: 't', afterMs: 3_600_000, ...rules })).id)
          },
        }),
      ]
      await using bus = await createTestBus({ ...data.forTestBus(), handlers })
      const messageId = uuidV7()
      for (const text of ['first', 'first', 'changed']) {
        await bus.deliver(moved, text, { messageId })
        await bus.advance(3_600_001)
        await bus.storage.inbox.purge({ contracts: [moved.name] })
      }
      expect(ran).toEqual(receipts)
      expect(new Set(ran).size).toBe(3)
    },
  )

  test('the unique jobs of a handler report a join and a cancel, also if their cause returns', async () => {
    await using data = await testStorage(kind)
    const job = defineJob<string, string>({ name: 'job', version: 1 })
    const ids: string[] = []
    const handlers = [
      defineHandler({ contract: job, handle: (text) => text }),
      defineHandler({
        contract: moved,
        transactional: true,
        async handle(text, { send, cancel }) {
          ids.push((await send(job, text, { uniqueKey: 'u', afterMs: 3_600_000 })).id)
          if (text === 'cancelled') await cancel(job, { key: 'u' })
        },
      }),
    ]
    await using bus = await createTestBus({ ...data.forTestBus(), handlers })
    const messageId = uuidV7()
    for (const text of ['cancelled', 'first', 'joins']) {
      await bus.deliver(moved, text, { messageId })
      await bus.storage.inbox.purge({ contracts: [moved.name] })
    }
    await bus.advance(3_700_000)
    expect(await Promise.all(ids.map((id) => bus.jobOf(job, id).status()))).toMatchObject([
      { state: 'cancelled' },
      { result: 'joins' },
      { result: 'joins' },
    ])
  })
})

test('handlers reserve no id for a replaced timer, and none beyond 30 days', async () => {
  await using world = await openInstallation()
  const handlers = [
    defineHandler({ contract: paid, handle: () => undefined }),
    defineHandler({
      contract: moved,
      transactional: true,
      async handle(_, { schedule }) {
        for (const rules of [{}, { unique: true }, { maxWaitMs: 3_600_000 }])
          for (const text of ['a', 'b'])
            await schedule(paid, text, { key: JSON.stringify(rules), afterMs: 3_600_000, ...rules })
      },
    }),
  ]
  await using bus = await createTestBus({ service: 'billing', storage: world.storage, handlers })
  for (const text of ['a', 'b', 'c']) await bus.send(moved, text)
  await bus.advance(3_700_000)
  expect((await world.sql("select from timer_call where outcome = 'reserved'")).rowCount).toBe(3)
  await world.sql("update timer_call set called_at = called_at - interval '31 days'")
  await world.sql("update inbox_done set ended_at = ended_at - interval '31 days'")
  await world.storage.timers.prune()
  expect((await world.sql('select from timer_call')).rowCount).toBe(0)
})
