import { describe, expect, it } from '@jest/globals'
import { systemClock, type Clock } from '@litebus/core'
import { createDeliveryLedger } from '../../src/transport-kit/deliveries/delivery-ledger.ts'
import type { Delivery, SendResult } from '@litebus/core/adapter'

interface Calls {
  readonly sent: string[]
  result: SendResult | 'throws'
}

const facts = (messageId: string) => ({
  redelivered: false,
  message: { destination: 'q', messageId, body: new Uint8Array(), headers: {} },
})

/** A clock whose timers the test fires manually. */
function stoppedClock(): Clock & { fire(): void } {
  const pending = new Set<() => void>()
  return {
    ...systemClock,
    schedule(_, callback) {
      pending.add(callback)
      return { cancel: () => pending.delete(callback) }
    },
    fire() {
      for (const callback of [...pending]) callback()
    },
  }
}

function open(maxInFlight: number, onDelivery?: (delivery: Delivery) => void, maxWaitingReturns?: number) {
  const calls: Calls = { sent: [], result: 'settled' }
  const deliveries: Delivery[] = []
  const faults: unknown[] = []
  const revocations: number[] = []
  const waits: number[] = []
  const clock = stoppedClock()
  const send = (what: string) => async (ref: string) => {
    calls.sent.push(`${what} ${ref}`)
    await Promise.resolve()
    if (calls.result === 'throws') throw new Error('the driver broke')
    return calls.result
  }
  const ledger = createDeliveryLedger<string>({
    maxInFlight,
    clock,
    onDelivery: (delivery) => {
      deliveries.push(delivery)
      onDelivery?.(delivery)
    },
    onFault: (error) => faults.push(error),
    ...(maxWaitingReturns === undefined ? {} : { maxWaitingReturns }),
    onWaitingReturns: () => {
      waits.push(ledger.waitingReturns)
    },
    onRevoked: () => {
      revocations.push(ledger.inFlight)
    },
    driver: { accept: send('accept'), returnToQueue: send('return'), discard: send('discard') },
  })
  const add = (...ids: readonly string[]): void => {
    for (const id of ids) ledger.add(id, facts(id))
  }
  const handed = (): readonly (string | undefined)[] => deliveries.map(({ message }) => message.messageId)
  return { calls, deliveries, faults, revocations, waits, clock, ledger, add, handed }
}

describe('the delivery ledger', () => {
  it('applies the higher limit only while the unsettled bodies take less than 32 MiB', async () => {
    const deliveries: Delivery[] = []
    const settle = () => Promise.resolve('settled' as const)
    const ledger = createDeliveryLedger<string>({
      maxInFlight: 2,
      maxInFlightIfSmall: 6,
      clock: stoppedClock(),
      onDelivery: (delivery) => deliveries.push(delivery),
      onFault: () => undefined,
      driver: { accept: settle, returnToQueue: settle, discard: settle },
    })
    const addEight = (bytes: number): void => {
      const message = { ...facts('m').message, body: new Uint8Array(bytes) }
      for (let n = 0; n < 8; n++) ledger.add('m', { redelivered: false, message })
    }
    addEight(8 * 1024 * 1024)
    expect(ledger).toMatchObject({ inFlight: 4, buffered: 4, maxInFlight: 2 })
    for (let n = 0; n < 5; n++) await deliveries[n]?.accept()
    expect(ledger).toMatchObject({ inFlight: 3, buffered: 0, maxInFlight: 6 })
    addEight(8 * 1024 * 1024)
    ledger.revokeAll()
    addEight(300)
    expect(ledger).toMatchObject({ inFlight: 6, buffered: 2, maxInFlight: 6 })
  })

  it('dispatches in order up to the in-flight limit, and frees a slot as soon as a settlement is sent', async () => {
    const { add, handed, deliveries, ledger } = open(2)
    add('1', '2', '3', '4')
    expect(handed()).toEqual(['1', '2'])
    const settling = deliveries[1]?.accept()
    expect(handed()).toEqual(['1', '2', '3'])
    expect([ledger.inFlight, ledger.buffered]).toEqual([2, 1])
    expect(await settling).toBe('settled')
  })

  it('allows another settlement after notSent, but not after unknown or a driver error', async () => {
    const { add, deliveries, calls, ledger } = open(3)
    add('1', '2', '3')
    calls.result = 'notSent'
    expect(await deliveries[0]?.accept()).toBe('notSent')
    expect(ledger.inFlight).toBe(3)
    calls.result = 'unknown'
    expect(await deliveries[0]?.returnToQueue()).toBe('unknown')
    expect(await deliveries[0]?.accept()).toBe('revoked')
    calls.result = 'throws'
    expect(await deliveries[1]?.accept()).toBe('unknown')
    expect(await deliveries[1]?.discard({ reason: 'TEST' })).toBe('revoked')
    expect(calls.sent).toEqual(['accept 1', 'return 1', 'accept 2'])
  })

  it.each([
    ['settled', 0, 'revoked'],
    ['notSent', 3, 'settled'],
  ] as const)(
    'reports the same result, %s, to all deliveries settled by one request, including a late one',
    async (result, heldAgain, second) => {
      const deliveries: Delivery[] = []
      const { promise: request, resolve: answer } = Promise.withResolvers<SendResult>()
      let sending: Promise<SendResult> = request
      const send = (): Promise<SendResult> => sending
      const ledger = createDeliveryLedger<string>({
        maxInFlight: 4,
        clock: systemClock,
        onDelivery: (delivery) => deliveries.push(delivery),
        onFault: () => undefined,
        driver: { accept: send, returnToQueue: send, discard: send },
      })
      for (const id of ['1', '2', '3', '4']) ledger.add(id, facts(id))
      const [first, , , last] = deliveries
      const together = deliveries.slice(0, 3).map((delivery) => delivery.accept())
      expect(ledger.inFlight).toBe(1)
      answer(result)
      expect(await Promise.all(together)).toEqual([result, result, result])
      expect(ledger.inFlight).toBe(1 + heldAgain)
      expect(await last?.accept()).toBe(result)
      expect(ledger.inFlight).toBe(result === 'notSent' ? 4 : 0)
      if (result === 'settled') await ledger.settled(AbortSignal.timeout(60_000))
      sending = Promise.resolve('settled')
      expect(await first?.accept()).toBe(second)
    },
  )

  it('sends no settlement for a revoked delivery, reports the revocation and drops buffered deliveries', async () => {
    const { add, deliveries, calls, ledger, handed, revocations } = open(2)
    add('1', '2', '3')
    expect(ledger.revokeAll()).toBe(2)
    expect(revocations).toEqual([0])
    expect(await deliveries[0]?.accept()).toBe('revoked')
    expect(await deliveries[1]?.returnToQueue({ delayMs: 5 })).toBe('revoked')
    expect(calls.sent).toEqual([])
    add('4')
    expect(handed()).toEqual(['1', '2', '4'])
  })

  it('delays a return, and cancels it if the delivery is revoked during the delay', async () => {
    const { add, deliveries, calls, ledger, clock } = open(2)
    add('1', '2')
    const first = deliveries[0]?.returnToQueue({ delayMs: 1000 })
    expect(calls.sent).toEqual([])
    expect(ledger.inFlight).toBe(2)
    clock.fire()
    expect(await first).toBe('settled')
    const second = deliveries[1]?.returnToQueue({ delayMs: 1000 })
    ledger.revokeAll()
    expect(await second).toBe('revoked')
    expect(calls.sent).toEqual(['return 1'])
  })

  it('dispatches other deliveries while returns are delayed, up to a separate limit', async () => {
    const { add, handed, deliveries, clock, ledger, calls, waits } = open(1, undefined, 2)
    add('1', '2', '3', '4')
    const first = deliveries[0]?.returnToQueue({ delayMs: 1000 })
    expect(handed()).toEqual(['1', '2'])
    const second = deliveries[1]?.returnToQueue({ delayMs: 1000 })
    const third = deliveries[2]?.returnToQueue({ delayMs: 1000 })
    // The third delayed return exceeds the separate limit, so it keeps its in-flight slot.
    expect(handed()).toEqual(['1', '2', '3'])
    expect([ledger.inFlight, ledger.waitingReturns, ledger.buffered]).toEqual([3, 2, 1])
    clock.fire()
    expect([await first, await second, await third]).toEqual(['settled', 'settled', 'settled'])
    expect(calls.sent).toEqual(['return 1', 'return 2', 'return 3'])
    expect(handed()).toEqual(['1', '2', '3', '4'])
    expect([ledger.inFlight, ledger.waitingReturns]).toEqual([1, 0])
    expect(waits).toEqual([1, 2, 1, 0])
  })

  it('counts a delayed return as unsettled, and revokes it in revokeAll', async () => {
    const { add, deliveries, ledger, handed } = open(1, undefined, 1)
    add('1', '2')
    const returning = deliveries[0]?.returnToQueue({ delayMs: 1000 })
    expect(ledger.revokeAll()).toBe(2)
    expect(await returning).toBe('revoked')
    expect(ledger.waitingReturns).toBe(0)
    add('3', '4')
    expect(handed()).toEqual(['1', '2', '3'])
  })

  it('does not restore a delivery whose settlement reports notSent after revocation', async () => {
    const { add, deliveries, calls, ledger } = open(1)
    add('1')
    calls.result = 'notSent'
    const settling = deliveries[0]?.accept()
    ledger.revokeAll()
    await settling
    expect(ledger.inFlight).toBe(0)
  })

  it('dispatches nothing while paused or closed, and returns unstarted deliveries from close', () => {
    const { add, handed, ledger } = open(2)
    ledger.pause()
    add('1', '2', '3')
    expect(handed()).toEqual([])
    ledger.resume()
    expect(handed()).toEqual(['1', '2'])
    expect(ledger.close()).toEqual(['3'])
    add('4')
    expect(handed()).toEqual(['1', '2'])
  })

  it('sends delayed returns immediately on close', async () => {
    const { add, deliveries, calls, ledger } = open(1)
    add('1')
    const returning = deliveries[0]?.returnToQueue({ delayMs: 60_000 })
    ledger.close()
    expect(await returning).toBe('settled')
    expect(calls.sent).toEqual(['return 1'])
  })

  it('resolves settled() when no delivery or settlement is in flight, or on abort', async () => {
    const { add, deliveries, ledger } = open(2)
    await ledger.settled(new AbortController().signal)
    add('1')
    const patience = new AbortController()
    let settled = false
    const waiting = ledger.settled(new AbortController().signal).then(() => {
      settled = true
    })
    const giveUp = ledger.settled(patience.signal)
    patience.abort()
    await giveUp
    expect(settled).toBe(false)
    await deliveries[0]?.accept()
    await waiting
  })

  it('reports a receiver error and returns the delivery after a delay', async () => {
    const { add, faults, calls, clock } = open(1, () => {
      throw new Error('a receiver must not throw')
    })
    add('1')
    expect(faults).toHaveLength(1)
    expect(calls.sent).toEqual([])
    clock.fire()
    await new Promise((resolve) => setImmediate(resolve))
    expect(calls.sent).toEqual(['return 1'])
  })

  it('keeps dispatching when both the receiver and onFault throw', async () => {
    const broken = (): never => {
      throw new Error('broken')
    }
    const returned: string[] = []
    const clock = stoppedClock()
    const ledger = createDeliveryLedger<string>({
      maxInFlight: 2,
      clock,
      onDelivery: broken,
      onFault: broken,
      driver: {
        accept: () => Promise.resolve('settled'),
        discard: () => Promise.resolve('settled'),
        returnToQueue(ref) {
          returned.push(ref)
          return Promise.resolve('settled')
        },
      },
    })
    for (const id of ['1', '2', '3']) ledger.add(id, facts(id))
    for (let round = 0; round < 2; round += 1) {
      clock.fire()
      await new Promise((resolve) => setImmediate(resolve))
    }
    expect(returned).toEqual(['1', '2', '3'])
  })
})

describe('delayed requeues of large messages', () => {
  it.each([
    [10, 3],
    [40, 1],
  ])('with bodies of %d MiB, free %d slots at a time', async (mebibytes, freed) => {
    const returns: Promise<unknown>[] = []
    const { ledger, clock } = open(
      1,
      (delivery) => void returns.push(delivery.returnToQueue({ delayMs: 1 })),
      100,
    )
    const message = { ...facts('a').message, body: new Uint8Array(mebibytes * 1024 * 1024) }
    for (let index = 0; index < 20; index += 1) ledger.add(String(index), { redelivered: false, message })
    expect([ledger.waitingReturns, ledger.inFlight]).toEqual([freed, freed + 1])
    clock.fire()
    await Promise.all(returns)
    expect([ledger.waitingReturns, ledger.inFlight]).toEqual([freed, freed + 1])
  })
})
