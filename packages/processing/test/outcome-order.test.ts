import { describe, expect, it, jest } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import type { Dispatcher } from '../src/index.ts'
import { bench, gate, succeed } from './arrange.ts'

/** The messages of one key, in a store that records successes only after `stored.open()`. */
async function arrange(...contracts: string[]) {
  const parts = bench()
  const { inbox } = parts.storage
  const messages = contracts.map((contractName) => ({
    id: uuidV7(),
    contractName,
    contractVersion: 1,
    body: new Uint8Array(),
    orderingKey: 'user-7',
  }))
  await inbox.append(messages)
  const stored = gate<'applied' | 'firstRefused'>()
  const settle = inbox.settle.bind(inbox)
  jest.spyOn(inbox, 'settle').mockImplementation(async (outcomes) => {
    const [first] = outcomes
    const isRefused = first?.kind === 'succeeded' && (await stored.promise) === 'firstRefused'
    if (isRefused && first.lease.id === messages[0]?.id) throw new Error('refused')
    return settle(outcomes)
  })
  const completeItself: Dispatcher['dispatch'] = async ({ lease }, context) => {
    const verdict = await context.completing?.()
    if (verdict !== undefined && verdict.kind !== 'succeeded') return verdict
    await inbox.completeInTransaction(lease, () => Promise.resolve())
    return { kind: 'settled' }
  }
  const failure = { category: 'UNKNOWN', code: 'BROKEN' } as const
  const endings = {
    success: succeed,
    completion: completeItself,
    retry: () => ({ kind: 'failed', failure, retryAfterMs: 60_000 }),
    'dead letter': () => ({ kind: 'rejected', failure }),
  } satisfies Record<string, Dispatcher['dispatch']>
  return {
    ...parts,
    stored,
    start: async (ending: keyof typeof endings) => {
      const subject = parts.processor((envelope, context) =>
        envelope.message.id === messages[0]?.id ? succeed() : endings[ending](envelope, context),
      )
      subject.start()
      await parts.clock.advance(10)
      return subject
    },
    states: () => Promise.all(messages.map(({ id }) => parts.stateOf(id))),
  }
}

describe.each([
  ['success', 'succeeded'],
  ['completion', 'succeeded'],
  ['retry', 'retryScheduled'],
  ['dead letter', 'parked'],
] as const)('the %s of a message', (ending, state) => {
  it('is stored after the success before it in its key', async () => {
    const { clock, start, states, stored } = await arrange('grant', 'grant')
    const subject = await start(ending)
    const early = await states()
    stored.open('applied')
    await clock.advance(10)
    await subject.stop()
    expect(early).toEqual(['leased', 'leased'])
    expect(await states()).toEqual(['succeeded', state])
  })

  it('is not stored if that success could not be', async () => {
    const { clock, start, states, stored } = await arrange('grant', 'grant', 'grant')
    const subject = await start(ending)
    stored.open('firstRefused')
    await clock.advance(10)
    await subject.stop()
    expect(await states()).not.toContain(state)
  })
})

it('rolls a completion back rather than let it wait long for that success, and uses no attempt', async () => {
  const { clock, seen, start, states, stored } = await arrange('grant', 'grant')
  const subject = await start('completion')
  await clock.advance(2000)
  const early = await states()
  stored.open('applied')
  await clock.advance(2000)
  await subject.stop()
  expect([early[1], (await states())[1], seen.at(-1)?.attempt]).toEqual(['awaiting', 'succeeded', 1])
})

it('starts a plain handler before that success is stored, but none that may open a transaction', async () => {
  const { clock, seen, start, stored } = await arrange('grant', 'grant', 'revoke')
  const subject = await start('success')
  const early = seen.length
  stored.open('applied')
  await clock.advance(10)
  await subject.stop()
  expect([early, seen.length]).toEqual([2, 3])
})

it.each([
  ['beside a retry', { attempt: 1, body: '{}' }],
  ['with a correction that another instance has tried', { attempt: 2, body: '{"cents":100}' }],
])('gives the lease of a message that was redriven %s to a new run', async (_, { attempt, body }) => {
  const { add, clock, processor, seen, storage } = bench()
  const [id = ''] = await add(undefined)
  const end = gate()
  const signals: AbortSignal[] = []
  await using subject = processor((_envelope, { signal }) => {
    signals.push(signal)
    return end.promise.then(succeed)
  })
  subject.start()
  await clock.advance(10)
  const lease = storage.inbox.lease.bind(storage.inbox)
  jest.spyOn(storage.inbox, 'lease').mockImplementationOnce(async (request) => {
    await storage.inbox.release(seen.map((envelope) => envelope.lease))
    await add(undefined)
    const batch = await lease(request)
    const envelopes = batch.envelopes.map((one) =>
      one.message.id === id
        ? { ...one, attempt, message: { ...one.message, body: Buffer.from(body) } }
        : { ...one, attempt: 2 },
    )
    return { ...batch, envelopes }
  })
  await clock.advance(2000)
  end.open()
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, false, false])
  expect(seen[1]?.message.id).toBe(id)
  expect(seen[0]?.lease.generation).not.toBe(seen[1]?.lease.generation)
})
