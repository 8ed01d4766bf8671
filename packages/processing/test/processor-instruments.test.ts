import { describe, expect, it } from '@jest/globals'
import { noTelemetry, StoreUnavailableError, type InboxStore, type Telemetry } from '@litebus/core'
import { bench, gate, succeed, type Bench } from './arrange.ts'

const prefix = 'litebus.inbox.processor.'
const refusal = { category: 'UNKNOWN', code: 'NO' } as const

/** Telemetry that adds up the counters of a processor, under their names without the prefix. */
function counting(): { readonly telemetry: Telemetry; readonly counted: Record<string, number> } {
  const counted: Record<string, number> = {}
  return {
    counted,
    telemetry: {
      ...noTelemetry,
      count({ name }, value) {
        if (!name.startsWith(prefix)) return
        const short = name.slice(prefix.length)
        counted[short] = (counted[short] ?? 0) + value
      },
    },
  }
}

type Change = (store: InboxStore<never>) => Partial<InboxStore<never>>
const changed = ({ storage }: Bench, change: Change): Bench['storage']['inbox'] => {
  const store = storage.inbox as unknown as InboxStore<never>
  return { ...store, ...change(store) }
}

describe('the instruments of a processor', () => {
  it('count a settle refused for a lost lease as skipped and rejected, not as failed', async () => {
    const subject = bench()
    await subject.add(undefined)
    const { telemetry, counted } = counting()
    const store = changed(subject, () => ({
      settle: (outcomes) => Promise.resolve(outcomes.map(() => 'leaseLost')),
    }))
    await subject.processor(succeed, { store, telemetry }).processPending()
    expect(counted).toEqual({
      passes: 1,
      leases_acquired: 1,
      lease_lost: 1,
      persist_skipped: 1,
      persist_rejected: 1,
    })
  })

  it('count a row that lost its lease before it was started as a lost lease only', async () => {
    const subject = bench()
    await subject.add(undefined, undefined)
    const { telemetry, counted } = counting()
    const store = changed(subject, () => ({
      renew: (leases) => Promise.resolve(leases.map((_, index) => (index === 1 ? 'lost' : 'renewed'))),
    }))
    const end = gate()
    const pass = subject
      .processor(() => end.promise.then(succeed), { store, telemetry, concurrency: 1 })
      .processPending()
    await subject.clock.advance(20_000)
    end.open()
    await pass
    expect(counted).toEqual({ passes: 1, leases_acquired: 2, succeeded: 1, lease_lost: 1 })
  })

  it('count a settle that fails as failed to persist, and not as a failed message', async () => {
    const subject = bench()
    await subject.add(undefined)
    const { telemetry, counted } = counting()
    const store = changed(subject, () => ({ settle: () => Promise.reject(new Error('disk')) }))
    await subject.processor(succeed, { store, telemetry }).processPending()
    expect(counted).toEqual({ passes: 1, leases_acquired: 1, persist_failed: 1 })
  })

  it('count a dead letter whose settle was applied but whose response was lost', async () => {
    const subject = bench()
    await subject.add(undefined)
    const { telemetry, counted } = counting()
    let isFirst = true
    const store = changed(subject, (inner) => ({
      async settle(outcomes) {
        const results = await inner.settle(outcomes)
        if (!isFirst) return results
        isFirst = false
        throw new StoreUnavailableError('the connection was lost')
      },
    }))
    const failure = { category: 'REJECTED', code: 'NO' } as const
    const pass = subject
      .processor(() => ({ kind: 'rejected', failure }), { store, telemetry })
      .processPending()
    await subject.clock.advance(1000)
    expect(await pass).toMatchObject({ deadLettered: 1, leaseLost: 0 })
    expect(counted).toEqual({ passes: 1, leases_acquired: 1, dead_lettered: 1 })
    expect(subject.logged).toContain('messages became dead letters')
  })

  it.each([succeed(), { kind: 'failed', failure: refusal }, { kind: 'rejected', failure: refusal }] as const)(
    'count an unconfirmed settle as a lost lease if another worker has taken over: $kind',
    async (outcome) => {
      const subject = bench()
      await subject.add(undefined)
      let isFirst = true
      const store = changed(subject, (inner) => ({
        async settle(outcomes) {
          if (!isFirst) return inner.settle(outcomes)
          isFirst = false
          await inner.release(outcomes.map(({ lease }) => lease))
          await inner.lease({ owner: 'other', limit: 1, leaseMs: 60_000, maxAttempts: 10 })
          throw new StoreUnavailableError('the connection was lost')
        },
      }))
      const pass = subject.processor(() => outcome, { store }).processPending()
      await subject.clock.advance(1000)
      expect(await pass).toMatchObject({ succeeded: 0, failed: 0, deadLettered: 0, leaseLost: 1 })
      expect(subject.logged).toContain('a message was not settled and may run again')
    },
  )

  it.each([
    [succeed(), { succeeded: 1 }],
    [{ kind: 'failed', failure: refusal }, { failed: 1 }],
  ] as const)(
    'count the outcome %j if its settle was applied but the response was lost',
    async (outcome, counts) => {
      const subject = bench()
      await subject.add(undefined)
      let isFirst = true
      const store = changed(subject, (inner) => ({
        async settle(outcomes) {
          const results = await inner.settle(outcomes)
          if (!isFirst) return results
          isFirst = false
          throw new StoreUnavailableError('the connection was lost')
        },
      }))
      const pass = subject.processor(() => outcome, { store }).processPending()
      await subject.clock.advance(1000)
      expect(await pass).toMatchObject({ ...counts, leaseLost: 0 })
    },
  )

  it('count no persist failure for a handler that is still running after a stop', async () => {
    const subject = bench()
    await subject.add(undefined)
    const { telemetry, counted } = counting()
    const stuck = subject.processor(() => new Promise(() => undefined), { telemetry })
    void stuck.processPending()
    await subject.clock.advance(1)
    const stopped = stuck.stop({ graceMs: 10, abortWaitMs: 10 })
    await subject.clock.advance(100)
    await stopped
    expect(counted).toEqual({ passes: 1, leases_acquired: 1 })
  })

  it('count failures, dead letters and loop errors separately', async () => {
    const subject = bench()
    const ids = await subject.add(undefined, undefined)
    const { telemetry, counted } = counting()
    const failure = { category: 'UNKNOWN', code: 'X' } as const
    let isDown = true
    const store = changed(subject, (inner) => ({
      lease: (request) => (isDown ? Promise.reject(new Error('down')) : inner.lease(request)),
    }))
    const processor = subject.processor(
      ({ message }) => ({ kind: message.id === ids[0] ? 'failed' : 'rejected', failure }),
      { store, telemetry, backoff: { initialDelayMs: 1_000_000, maxDelayMs: 1_000_000, jitter: 'none' } },
    )
    processor.start()
    await subject.clock.advance(1)
    isDown = false
    await subject.clock.advance(1000)
    const stopped = processor.stop()
    await subject.clock.advance(1)
    await stopped
    expect(counted).toEqual({ loop_errors: 1, passes: 1, leases_acquired: 2, failed: 1, dead_lettered: 1 })
  })
})
