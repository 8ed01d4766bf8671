import { expect, it } from '@jest/globals'
import { sleep } from '@litebus/core/adapter'
import { bench, succeed } from './arrange.ts'

/** Time that the same work takes without a crash. */
const allMs = 13_000

it.each(['inbox', 'outbox'] as const)(
  'processes the messages of a dead process at full speed once its leases end (%s)',
  async (axis) => {
    const { clock, processor, seen, storage } = bench()
    const store = storage[axis]
    await store.append(
      Array.from({ length: 100 }, (_, index) => ({
        id: `00000000-0000-7000-8000-${String(index).padStart(12, '0')}`,
        contractName: 'order-placed',
        contractVersion: 1,
        body: new TextEncoder().encode('{}'),
      })),
    )
    const dead = await storage
      .another()
      [axis].lease({ owner: 'dead', limit: 100, leaseMs: 60_000, maxAttempts: 10 })
    expect(dead.envelopes).toHaveLength(100)
    const other = processor(() => sleep(clock, 1000).then(succeed), { store })
    other.start()
    for (let waitedMs = 0; waitedMs < 60_000 + 1.3 * allMs; waitedMs += 100) await clock.advance(100)
    expect(await store.statusCounts()).toMatchObject({ leased: 0, retryScheduled: 0, parked: 0 })
    expect(new Set(seen.map(({ attempt }) => attempt))).toEqual(new Set([2]))
    expect(seen).toHaveLength(100)
    await other.stop()
  },
)
