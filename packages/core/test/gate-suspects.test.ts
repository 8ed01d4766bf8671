import { describe, expect, it } from '@jest/globals'
import { gateSuspects, SuspectGate, type SeparateLeaser } from '../src/adapter.ts'
import { leaseExpired } from '../src/store-kit/stores/store-codes.ts'
import { StoreUnavailableError, systemClock } from '../src/index.ts'

describe('a lease whose second store call fails', () => {
  const request = { owner: 'w', limit: 1, leaseMs: 1000, maxAttempts: 1 }
  const leaserThatParks = (parked: number) => {
    const parkedMessages = Array.from({ length: parked }, () => ({
      id: 'a',
      contractName: 'b',
      ...leaseExpired,
    }))
    const store: Pick<SeparateLeaser<never>, 'leaseOrdinary' | 'leaseSuspect'> = {
      leaseOrdinary: () =>
        Promise.resolve({
          batch: { envelopes: [], parked, parkedMessages, more: false },
          suspectsWaiting: true,
        }),
      leaseSuspect: () => Promise.reject(new StoreUnavailableError('down')),
    }
    const gating = { axis: 'inbox', gate: new SuspectGate(), clock: systemClock } as const
    return gateSuspects(store as SeparateLeaser<never>, gating)
  }

  it('still reports the messages that the first call parked', async () => {
    const batch = await leaserThatParks(1).lease(request)
    expect(batch).toMatchObject({ parked: 1, parkedMessages: [{ id: 'a' }], withheld: true })
  })

  it('rejects if the first call parked nothing', async () => {
    await expect(leaserThatParks(0).lease(request)).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
  })
})
