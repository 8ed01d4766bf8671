import { expect, it } from '@jest/globals'
import { defineHandler } from '@litebus/core'
import type { SubscriptionStore } from '@litebus/core/adapter'
import { contractNamed, fixture } from './fixture.ts'

it('two releases that disagree about a move do not pass a message back and forth', async () => {
  await using f = fixture()
  const job = contractNamed('job')
  let forwards = 0
  /** Sees only its own subscription, as after the other was frozen and its subscription removed. */
  const start = (group: string, other: string) => {
    const own = [{ contract: 'job', group, lineage: 'default', ageMs: 60_000 }]
    const subscriptions: SubscriptionStore = {
      ...f.storage.subscriptions,
      read: () => Promise.resolve({ subscriptions: own, lineages: own }),
    }
    const storage = f.storage.another()
    const inbox = storage.inbox as Required<typeof storage.inbox>
    const forward: typeof inbox.forward = (lease, rows) =>
      inbox.forward(lease, (forwards += 1) < 50 ? rows : [])
    return f.start([], {
      source: 'billing',
      storage: { ...storage, subscriptions, inbox: { ...inbox, forward } },
      handlers: [defineHandler({ contract: job, group, handle: () => undefined })],
      // The worker that has the handler never wins the race for the message.
      groups: { [group]: { movedFrom: other, tenants: ['nobody'] } },
    })
  }
  const old = await start('default', 'mail')
  await start('mail', 'default')
  await old.send(job, { n: 1 })
  await f.clock.advance(20_000)
  expect(forwards).toBe(0)
})
