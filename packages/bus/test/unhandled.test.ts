import { describe, expect, it, jest } from '@jest/globals'
import { defineHandler, silentLogger } from '@litebus/core'
import { coarseClock } from '../../../integration-tests/support/time/coarse-clock.ts'
import { contractNamed, fixture, headersOf } from './fixture.ts'

const placed = { headers: headersOf('placed'), orderingKey: 'order-7' }
const refunded = { headers: headersOf('refunded'), orderingKey: 'order-7' }
const one = '{"n":1}'

describe('a delivery of an unknown contract', () => {
  it('waits in key order for an instance that has its handler', async () => {
    await using f = fixture()
    const old = await f.start(['placed'])
    await f.deliver(one, refunded)
    await f.deliver('{"n":2}', placed)
    await f.deliver('{"n":3}', { ...placed, orderingKey: 'order-8' })
    expect(f.handled).toEqual(['placed 3'])
    expect(f.logged[0]).toMatch(/refunded.*ignore/)
    await f.start(['placed', 'refunded'])
    await f.stop(old)
    expect(f.handled).toEqual(['placed 3', 'refunded 1', 'placed 2'])
  })

  it.each([1, 3])('reaches that instance while %d without the handler keep running', async (count) => {
    await using f = fixture()
    for (let started = 0; started < count; started += 1) await f.start(['placed'])
    await f.deliver(one, refunded)
    await f.deliver('{"n":2}', placed)
    await f.start(['placed', 'refunded'])
    await f.clock.advance(60_000)
    expect(f.handled).toEqual(['refunded 1', 'placed 2'])
  })

  it('becomes a dead letter after 24 hours', async () => {
    await using f = fixture()
    await f.start(['placed'], { clock: coarseClock(f.clock, 300_000), worker: { pollMs: 600_000 } })
    await f.deliver(one, refunded)
    await f.clock.advance(23.9 * 3_600_000)
    expect(await f.deadLetters()).toEqual([])
    await f.clock.advance(0.5 * 3_600_000)
    expect(await f.deadLetters()).toEqual([{ body: one, text: expect.stringContaining('"refunded"') }])
  })

  it('outlasts a rolling deployment even if it is older than that', async () => {
    await using f = fixture()
    const first = await f.start(['placed'])
    await f.deliver(one, refunded)
    await f.stop(first)
    await f.clock.advance(48 * 3_600_000)
    await f.start(['placed'])
    await f.clock.advance(120_000)
    expect(await f.deadLetters()).toEqual([])
  })

  it.each([[['refunded']], [[contractNamed('refunded')]], [() => true]])(
    'is only counted with ignore: %p, also if it is stored already',
    async (ignore) => {
      await using f = fixture()
      const old = await f.start(['placed'])
      await f.deliver(one, refunded)
      await f.stop(old)
      await f.start(['placed'], { ignore })
      await f.deliver(one, refunded)
      await f.deliver('{"n":2}', placed)
      expect(f.handled).toEqual(['placed 2'])
      expect(f.counted.filter((name) => name === 'litebus.messages.ignored')).toHaveLength(2)
      expect((await f.storage.inbox.query({})).records).toHaveLength(2)
    },
  )

  it.each([
    [{}, 1],
    [{ ignore: ['refunded'] }, 0],
    [{ sendOnly: true }, 0],
  ])('is announced at the start if its handler was deleted, with %j: %d times', async (options, count) => {
    await using f = fixture()
    await f.stop(await f.start(['placed', 'refunded'], { service: 'billing' }))
    const warn = jest.fn()
    await f.start(['placed'], { ...options, service: 'billing', logger: { ...silentLogger, warn } })
    expect(warn.mock.calls.filter(([text]) => String(text).includes('neither handles nor ignores'))).toEqual(
      Array(count).fill([expect.any(String), { group: 'default', contractNames: 'refunded' }]),
    )
  })

  it('is kept despite an ignore function if another release has subscribed to it', async () => {
    await using f = fixture()
    const ignore = () => true
    await f.start(['placed'], { ignore })
    const next = await f.start(['placed', 'refunded'], { ignore, sendOnly: true })
    await next.send(contractNamed('refunded'), { n: 0 }, { orderingKey: 'order-7' })
    await f.stop(next)
    await f.deliver(one, refunded)
    await f.start(['placed', 'refunded'], { ignore })
    await f.clock.advance(60_000)
    expect(f.handled).toEqual(['refunded 0', 'refunded 1'])
  })

  it('is reported by the ingress if the worker has a filter', async () => {
    await using f = fixture()
    await f.start(['placed'], { worker: { contracts: ['placed'] } })
    await f.deliver(one, refunded)
    expect(f.logged).toEqual([expect.stringMatching(/worker.contracts.*refunded/)])
  })

  it('goes to an explicit onDiscard', async () => {
    await using f = fixture()
    await f.start(['placed'], { ingress: { onDiscard: { deadLetter: 'dead' } } })
    await f.deliver(one, refunded)
    expect(f.broker.count('dead').ready).toBe(1)
    expect((await f.storage.inbox.query({})).records).toEqual([])
  })
})

describe('a delivery that a bus cannot read', () => {
  const large = JSON.stringify({ n: 1, padding: 'x'.repeat(100) })
  const ofTenant = (tenant: string | Uint8Array) => ({
    headers: { ...placed.headers, 'tenant-id': tenant },
  })

  it.each([
    ['an invalid field', '{"n":"one"}', placed, 'at n'],
    ['a body that is not JSON', '<n>', placed, 'can be parsed'],
    ['no contract', one, {}, 'contractOf'],
    ['an invalid version', one, { headers: headersOf('placed', 'v1') }, 'litebus-contract-version'],
    ['an overlong contract name', one, { headers: headersOf('x'.repeat(300)) }, 'contractName'],
    ['the reserved contract name', one, { headers: headersOf('litebus.unreadable') }, 'registered contract'],
    ['no id', one, { ...placed, messageId: '' }, 'message id'],
    ['too many bytes', large, placed, 'at most 50 bytes'],
    ['an overlong tenant', one, ofTenant('t'.repeat(9000)), 'tenant'],
    ['a binary tenant', one, ofTenant(Uint8Array.of(255)), 'tenant'],
  ])(
    'becomes a dead letter with its bytes and the cause if it has %s',
    async (_what, body, message, cause) => {
      await using f = fixture()
      await f.start(['placed'], { maxMessageBytes: 50, ingress: { trustApplicationHeaders: true } })
      await f.deliver(body, message)
      expect(await f.deadLetters()).toEqual([{ body, text: expect.stringContaining(cause) }])
      expect(f.broker.count('billing').ready).toBe(0)
    },
  )

  it('is kept once if another message has its id', async () => {
    await using f = fixture()
    await f.start(['placed'])
    for (const body of [one, '{"n":2}', '{"n":2}']) await f.deliver(body, { ...placed, messageId: 'same' })
    expect(f.handled).toEqual(['placed 1'])
    expect(await f.deadLetters()).toMatchObject([{ body: '{"n":2}' }])
  })

  it('is handled once after the configuration is corrected and it is redriven', async () => {
    await using f = fixture()
    const old = await f.start(['placed'])
    const foreign = { messageId: 'a', headers: { type: 'placed' } }
    await f.deliver(one, foreign)
    await f.stop(old)
    await f.start(['placed'], {
      ingress: {
        contractOf: ({ headers }) => ({ contract: { name: headers['type'] as string, version: 1 } }),
      },
    })
    await f.storage.inbox.requeue({ contracts: ['litebus.unreadable'] })
    await f.clock.advance(5000)
    expect(f.handled).toEqual(['placed 1'])
    await f.deliver(one, foreign)
    expect([f.handled, await f.deadLetters()]).toEqual([['placed 1'], []])
  })

  it.each([one, large])('is not stored if authorizeDelivery refuses it', async (body) => {
    await using f = fixture()
    await f.start(['placed'], { maxMessageBytes: 50, ingress: { authorizeDelivery: () => false } })
    await f.deliver(body, placed)
    expect((await f.storage.inbox.query({})).records).toEqual([])
    expect(f.logged).toEqual([expect.stringContaining('authorization')])
  })

  it('goes to the dead-letter queue of the broker if it is oversized', async () => {
    await using f = fixture({ deadLetter: 'dead' })
    await f.start(['placed'], { maxMessageBytes: 50 })
    await f.deliver(large, placed)
    expect([f.broker.count('dead').ready, await f.deadLetters()]).toEqual([1, []])
  })

  it.each([
    ['names a contract', () => ({ contract: contractNamed('placed') }), []],
    ['parses the body', () => JSON.parse('') as never, []],
    ['supplies a payload', () => ({ contract: contractNamed('placed'), body: one }), ['placed 1']],
  ])('is no dead letter if it is a tombstone and the reader %s', async (_, contractOf, handled) => {
    await using f = fixture()
    await f.start(['placed'], { ingress: { contractOf } })
    await f.deliver('', { headers: { 'kafka-tombstone': 'true' } })
    expect([f.handled, f.logged, await f.deadLetters()]).toEqual([handled, [], []])
  })

  it('is ignored if it is a tombstone', async () => {
    await using f = fixture()
    await f.start(['placed'])
    await f.deliver('', { orderingKey: 'order-7' })
    expect(f.counted).toContain('litebus.messages.ignored')
    expect([f.logged, await f.deadLetters()]).toEqual([[], []])
  })
})

describe('a bus explains', () => {
  it('that a handler which returned an error has run', async () => {
    await using f = fixture()
    const handle = () => new Error('declined') as never
    await f.start(['placed'], { handlers: [defineHandler({ contract: contractNamed('placed'), handle })] })
    await f.deliver(one, placed)
    expect(await f.deadLetters()).toMatchObject([{ text: expect.stringContaining('The handler has run') }])
  })
})

it('a start warns of the pending timers of an ignored contract', async () => {
  await using f = fixture()
  const old = await f.start(['placed', 'remind'])
  for (const key of ['a', 'b'])
    await old.schedule(contractNamed('remind'), { n: 1 }, { key, afterMs: 3_600_000 })
  await f.stop(old)
  await f.start(['placed'], { ignore: ['remind'] })
  await f.clock.advance(0)
  expect(f.logged).toEqual([expect.stringMatching(/pending timers.*"remind","count":2/)])
})
