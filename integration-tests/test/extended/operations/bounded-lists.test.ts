import { expect, it } from '@jest/globals'
import type { NewMessage } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import type { Page, PageRequest } from '@litebus/operations'
import { mail, openEveryState, order } from '../../../support/operations/every-state.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const minuteMs = 60_000

/** Reads all pages of a list. */
async function pagesOf<T>(read: (request: PageRequest) => Promise<Page<T>>): Promise<Page<T>[]> {
  const pages = [await read({ limit: 2 })]
  for (let after = pages[0]?.next; after !== undefined; after = pages.at(-1)?.next)
    pages.push(await read({ limit: 2, after }))
  return pages
}

it('lists each message of a long queue once, the front first, and says where it has stopped early', async () => {
  await using service = await openEveryState(databaseKind)
  const { bus, operations, storage, cli, pages } = service
  const send = async (fate: string, orderingKey: string) => (await bus.send(mail, fate, { orderingKey })).id
  const retrying = [await send('retries', 'a'), await send('retries', 'b'), await send('retries', 'c')]
  for (const key of ['a', 'b', 'c']) await send('succeeds', key)
  await bus.send(order, 'sleeps')
  await bus.runUntilIdle()
  // These are due before the retries, and so push them from the front of their line.
  const filler = (): NewMessage => ({
    id: uuidV7(),
    contractName: 'filler',
    contractVersion: 1,
    body: Buffer.from('1'),
    orderingKey: uuidV7(),
    visibility: { afterMs: 20 * minuteMs },
  })
  for (let thousands = 0; thousands < 11; thousands++)
    await storage.inbox.append(Array.from({ length: 1000 }, filler))
  const running = await send('succeeds', 'd')
  await storage.inbox.lease({ owner: 'busy', limit: 1, leaseMs: 10 * minuteMs, maxAttempts: 9 })
  await send('succeeds', 'd')
  // A test bus also records each message in its outbox.
  await operations.act({ action: 'purge', axis: 'outbox', contract: 'mail' }, by)

  expect((await operations.messages({ state: 'leased' })).items).toMatchObject([{ message: { id: running } }])
  const lists = {
    messages: await pagesOf((page) => operations.messages({ state: ['leased', 'retryScheduled'], ...page })),
    keys: await pagesOf((page) => operations.heldKeys(page)),
  }
  for (const [first, ...rest] of Object.values(lists)) {
    expect(first).toMatchObject({ items: [{ message: { id: running } }], stoppedEarly: true })
    expect(rest.flatMap(({ items }) => items.map(({ message }) => message.id)).sort()).toEqual(retrying)
  }
  expect(lists.keys.flatMap(({ items }) => items.map(({ waiting }) => waiting))).toEqual([1, 1, 1, 1])
  expect((await cli('messages', '--state', 'retrying')).err).toMatch(
    /No match so far.*only a part.*--after/su,
  )
  expect(await pages.text('?page=messages&state=retryScheduled')).toMatch(/only a part.*No match so far/u)
  expect(await operations.stepCounts()).toMatchObject([
    { contract: 'order', step: 'rest', state: 'awaiting' },
  ])

  expect(await operations.act({ action: 'cancel', state: 'retryScheduled', error: '503' }, by)).toMatchObject(
    { count: 3 },
  )
}, 240_000)
