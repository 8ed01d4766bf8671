import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { createLockKeeper } from '../src/lock-keeper.ts'

it('renews a lock again where a renewal was never answered', async () => {
  const clock = manualClock()
  const answers = [Promise.withResolvers<undefined>().promise]
  let isLost = false
  const lock = {
    renew: () => answers.pop() ?? Promise.resolve(),
    onLost() {
      isLost = true
    },
  }
  createLockKeeper(clock).hold(lock, 8000)
  await clock.advance(30_000)
  expect(isLost).toBe(false)
})
