import { expect, it } from '@jest/globals'
import { storeConformance, type StoreFixture, type StorePair } from '@litebus/conformance'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { memoryBinding } from './memory-fixture.ts'

useVirtualTime()

/** A correct storage whose lease calls sometimes take longer than the checker's leases last. */
function answeringLate(fixture: StoreFixture): StoreFixture {
  let calls = 0
  const late = ({ inbox, outbox }: StorePair): StorePair => ({
    inbox,
    outbox: {
      ...outbox,
      async lease(request) {
        const batch = await outbox.lease(request)
        // Advance in steps, so that the other workers continue meanwhile.
        if ((calls += 1) % 5 === 0) for (let ms = 0; ms < 500; ms += 5) await fixture.pass(5)
        return batch
      },
    },
  })
  return { ...fixture, ...late(fixture), another: async () => late(await fixture.another()) }
}

it('the checker does not count a lease that had expired on arrival as a concurrent run', async () => {
  const { cases } = storeConformance(
    { ...memoryBinding, open: async (scope) => answeringLate(await memoryBinding.open(scope)) },
    { checkerMs: process.env['LITEBUS_LONG'] === '1' ? 60_000 : 6000, seed: 1 },
  )
  const checker = cases.find(({ title }) => title.includes('while workers die'))
  await expect(checker?.run()).resolves.toBeUndefined()
})
