import { expect, it } from '@jest/globals'
import { sleep } from '@litebus/core/adapter'
import { bench, succeed } from './arrange.ts'

it('does not end a drain with a poll that was empty because this processor still held the key', async () => {
  const { add, clock, processor, seen, storage } = bench()
  await add('key', 'key')
  const store: typeof storage.inbox = {
    ...storage.inbox,
    async lease(request) {
      const batch = await storage.inbox.lease(request)
      // The running message is settled before the empty response arrives.
      if (batch.envelopes.length === 0) await sleep(clock, 200)
      return batch
    },
  }
  const subject = processor(() => sleep(clock, 100).then(succeed), { store, maxPerKey: 1, pollMs: 10 })
  subject.start()
  const drained = subject.drain()
  await clock.advance(2000)
  expect([await drained, seen.length]).toEqual([true, 2])
  await subject.stop()
})
