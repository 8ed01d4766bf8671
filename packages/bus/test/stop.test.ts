import { describe, expect, it } from '@jest/globals'
import { defineHandler } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { contractNamed, fixture, headersOf } from './fixture.ts'

const mail = contractNamed('mail')

/** Starts a bus that sends and receives, with a running handler that needs 16 s more. */
async function busy(f: ReturnType<typeof fixture>) {
  const slow = defineHandler({
    contract: contractNamed('placed'),
    async handle(_, { signal }) {
      await sleep(f.clock, 21_000, signal)
      f.handled.push(signal.aborted ? 'aborted' : 'finished')
    },
  })
  const bus = await f.start(['placed'], { handlers: [slow], sends: [mail], exitAfterMs: false })
  await f.deliver('{"n":1}', { headers: headersOf('placed') })
  return bus
}

describe('the stop of a bus', () => {
  it('gives running handlers most of its budget', async () => {
    await using f = fixture()
    expect((await f.stop(await busy(f))).outcome).toBe('graceful')
    expect(f.handled).toEqual(['finished'])
  })

  it.each([
    [undefined, 'forced'],
    [100, 'incomplete'],
  ])(
    'with abortWaitMs %p and no graceMs is %s, if a handler needs a second to abort',
    async (abortWaitMs, outcome) => {
      await using f = fixture()
      const handler = defineHandler({
        contract: contractNamed('placed'),
        async handle(_, { signal }) {
          await sleep(f.clock, 600_000, signal)
          await sleep(f.clock, 1000)
        },
      })
      const bus = await f.start(['placed'], {
        handlers: [handler],
        worker: { ...(abortWaitMs && { abortWaitMs }) },
      })
      await f.deliver('{"n":1}', { headers: headersOf('placed') })
      expect((await f.stop(bus)).outcome).toBe(outcome)
    },
  )

  it('can end the handlers first, while messages are still published', async () => {
    await using f = fixture()
    const bus = await busy(f)
    const [handled] = await Promise.all([
      bus.stopHandlers().then(() => [...f.handled]),
      f.clock.advance(20_000),
    ])
    expect(handled).toEqual(['finished'])
    await bus.send(mail, { n: 1 })
    await f.deliver('{"n":2}', { headers: headersOf('placed') })
    expect([f.broker.count('mail').ready, f.broker.count('billing').ready]).toEqual([1, 1])
    expect((await f.stop(bus)).outcome).toBe('graceful')
  })

  it('publishes what beforeStop sends', async () => {
    await using f = fixture()
    const bus = await f.start([], { sends: [mail], exitAfterMs: false })
    const beforeStop = async () => {
      await sleep(f.clock, 3000)
      await bus.send(mail, { n: 1 })
      await sleep(f.clock, 3000)
    }
    const running = bus.run({ signals: ['SIGUSR2'], beforeStop })
    process.emit('SIGUSR2', 'SIGUSR2')
    await f.clock.advance(30_000)
    expect([(await running).outcome, f.broker.count('mail').ready]).toEqual(['graceful', 1])
  })
})

it('warns of a backoff that contradicts itself, and refuses options for drain', async () => {
  await using f = fixture()
  const bus = await f.start(['placed'], { worker: { backoff: { initialDelayMs: 5000, maxDelayMs: 1000 } } })
  await expect(bus.drain({ timeoutMs: 1 } as never)).rejects.toThrow('drain')
  expect(f.logged).toEqual([expect.stringContaining('below initialDelayMs')])
})
