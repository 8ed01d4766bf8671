import { describe, expect, it } from '@jest/globals'
import { untilAborted } from '@litebus/core/adapter'
import { bench, gate, succeed } from './arrange.ts'

/** Three messages of one key, the first of which is running. */
async function fixture({ obeysSignal, maxAttempts = 2 }: { obeysSignal: boolean; maxAttempts?: number }) {
  const { add, clock, processor, storage } = bench()
  const [id = ''] = await add('key', 'key', 'key')
  const revocation = new AbortController()
  const guard = { revoked: revocation.signal, isValid: () => !revocation.signal.aborted }
  const store: typeof storage.inbox = {
    ...storage.inbox,
    lease: async (request) => ({ ...(await storage.inbox.lease(request)), guard }),
  }
  const end = gate()
  const pass = processor(
    (_, { signal }) => untilAborted(end.promise, obeysSignal ? signal : undefined).then(succeed),
    { store, maxAttempts },
  ).processPending()
  await clock.advance(1)
  return { clock, guard, revocation, end, pass, first: () => store.get(id) }
}

describe('a lease guard', () => {
  it('that is revoked aborts the handler, and its key is released without using an attempt', async () => {
    const { revocation, pass, first } = await fixture({ obeysSignal: true })
    revocation.abort()
    expect(await pass).toMatchObject({ released: 3 })
    expect(await first()).toMatchObject({ state: 'awaiting', attempts: 0, failures: [] })
  })

  it('that is revoked makes a dead letter of a running message with a single attempt', async () => {
    const { revocation, pass, first } = await fixture({ obeysSignal: true, maxAttempts: 1 })
    revocation.abort()
    await pass
    expect(await first()).toMatchObject({ state: 'parked', failures: [{ code: 'ATTEMPT_INTERRUPTED' }] })
  })

  it('that is revoked lets a long handler that ignores its signal complete', async () => {
    const { clock, revocation, end, pass } = await fixture({ obeysSignal: false })
    revocation.abort()
    await clock.advance(300_000)
    end.open()
    expect(await pass).toMatchObject({ succeeded: 1, released: 2 })
  })

  it('that is not valid keeps queued messages from starting', async () => {
    const { guard, end, pass } = await fixture({ obeysSignal: true })
    guard.isValid = () => false
    end.open()
    expect(await pass).toMatchObject({ succeeded: 1, released: 2 })
  })
})
