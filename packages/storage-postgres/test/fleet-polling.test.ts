import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import type { LeasedEnvelope, LeaseRequest } from '@litebus/core/adapter'
import { NotificationBudget } from '../src/signal/notification-budget.ts'
import { GroupSignal } from '../src/signal/work-signal.ts'

const envelope = {} as LeasedEnvelope

/** Processes that poll one simulated queue, each for one contract. */
async function fleetOf(contracts: readonly string[], commitMs = 2) {
  const clock = manualClock()
  const waiting = new Map<string, number>()
  const counts = { polls: 0, notifications: 0 }
  const start = (contract: string, index: number) => {
    const state = { freeSlots: 8, handled: 0, isFrozen: false }
    const budget = new NotificationBudget(clock)
    const sleeper = {
      isAsleep: false,
      addFilter: () => undefined,
      close: () => Promise.resolve(),
      sleep() {
        const isNew = !sleeper.isAsleep
        sleeper.isAsleep = true
        return Promise.resolve(isNew)
      },
      wake() {
        sleeper.isAsleep = false
      },
    }
    const signal: GroupSignal = new GroupSignal({
      id: String(index),
      clock,
      budget,
      sleeper,
      realClock: clock,
      listener: { start: () => undefined, isListening: true },
      claim: () => false,
      broadcast(fields) {
        for (const other of processes) other.signal.announced(fields)
        return Promise.resolve()
      },
    })
    void (async () => {
      while (!state.isFrozen) {
        const { freeSlots } = state
        const request: LeaseRequest = {
          owner: 'o',
          limit: 8,
          leaseMs: 1,
          maxAttempts: 1,
          freeSlots,
          contracts: [contract],
        }
        signal.beforePoll(request)
        const envelopes = Array.from({ length: waiting.get(contract) ?? 0 }, () => envelope)
        waiting.delete(contract)
        counts.polls += 1
        state.handled += envelopes.length
        if (envelopes.length > 0) budget.leased(commitMs)
        signal.afterPoll(request, { envelopes, parked: 0, more: false }, false)
        await signal.wait(new AbortController().signal, 60_000)
      }
    })()
    return Object.assign(state, { signal, sleeper, budget })
  }
  const first = start(contracts[0] ?? '', -1)
  const processes = [first, ...contracts.slice(1).map(start)]
  const send = async (messages: number, everyMs: number, contract = 'a'): Promise<void> => {
    for (let sent = 0; sent < messages; sent += 1) {
      waiting.set(contract, (waiting.get(contract) ?? 0) + 1)
      if (processes.some(({ sleeper }) => sleeper.isAsleep)) {
        counts.notifications += 1
        for (const { budget, signal } of processes) {
          budget.notified()
          signal.notified()
        }
      }
      await clock.advance(everyMs)
    }
  }
  await clock.advance(1000)
  await send(5, 50)
  const leader = processes.find(({ handled }) => handled > 0) ?? first
  Object.assign(counts, { polls: 0, notifications: 0 })
  return { clock, waiting, counts, send, leader }
}
type Fleet = Awaited<ReturnType<typeof fleetOf>>

const eight = Array.from({ length: 8 }, () => 'a')

it('eight processes poll once per message, as soon as it is sent', async () => {
  const { send, counts } = await fleetOf(eight)
  await send(100, 20)
  expect(counts).toEqual({ polls: 100, notifications: 100 })
})

it('processes with other handlers have a leader of their own', async () => {
  const { send, counts, waiting } = await fleetOf(['a', 'a', 'b', 'b', 'b'])
  await send(50, 20)
  expect(counts.polls).toBe(100)
  await send(1, 1, 'b')
  expect(waiting.size).toBe(0)
})

it.each([
  ['messages are frequent', 2, 2],
  ['commits are slow', 10, 10],
])('notifying commits take at most a third of the time if %s', async (_, commitMs, everyMs) => {
  const { send, counts, clock, waiting } = await fleetOf(eight, commitMs)
  await send(600 / everyMs, everyMs)
  counts.notifications = 0
  await send(1000 / everyMs, everyMs)
  await clock.advance(20)
  expect(counts.notifications * commitMs).toBeLessThan(333)
  expect(waiting.size).toBe(0)
})

it('the others take over half a second after the leader has fallen silent', async () => {
  const { send, leader, waiting } = await fleetOf(eight)
  leader.isFrozen = true
  await send(1, 500)
  expect(waiting.size).toBe(0)
})

it.each<[string, (fleet: Fleet) => unknown]>([
  ['fills its last slot', ({ leader, send }) => ((leader.freeSlots = 1), send(1, 1))],
  [
    'gives a message back',
    ({ leader }) => {
      leader.signal.dispatch({ type: 'failed' })
    },
  ],
  ['stops', ({ leader }) => leader.signal.close()],
])('the others take over at once when the leader %s', async (_, act) => {
  const fleet = await fleetOf(eight)
  await act(fleet)
  fleet.leader.isFrozen = true
  await fleet.send(1, 1)
  expect(fleet.waiting.size).toBe(0)
})
