import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { createAdminCalls } from '../src/admin-calls.ts'
import type { KafkaJsAdmin } from '../src/kafkajs/client-shape.ts'
import { isAnswer } from '../src/kafkajs/kafkajs-errors.ts'

/** Creates admin clients whose calls fail after a disconnect, like the real ones. */
function administrators() {
  const made: { connected: boolean }[] = []
  const make = (): KafkaJsAdmin => {
    const admin = { connected: true }
    made.push(admin)
    return {
      connect: () => Promise.resolve(),
      disconnect() {
        admin.connected = false
        return Promise.resolve()
      },
      describeCluster: async () => {
        await new Promise((resolve) => setImmediate(resolve))
        if (!admin.connected) throw new Error('Closed connection')
        return { brokers: [] }
      },
    } as unknown as KafkaJsAdmin
  }
  return { made, make }
}

const clock = manualClock()
const limits = { clock, limitMs: 1000 }

const missing = Object.assign(new Error('This server does not host this topic-partition'), {
  type: 'UNKNOWN_TOPIC_OR_PARTITION',
})

it('keeps the shared connection when one call gets an error response', async () => {
  const { made, make } = administrators()
  const admin = createAdminCalls({ make, isAnswer, limits })
  const refused = admin.call(() => Promise.reject(new Error('retries exceeded', { cause: missing })))
  const other = admin.call((to) => to.describeCluster())
  await expect(refused).rejects.toThrow('retries exceeded')
  await expect(other).resolves.toEqual({ brokers: [] })
  expect(made).toEqual([{ connected: true }])
})

it('retries a call on a new connection when another call caused the shared one to be dropped', async () => {
  const { made, make } = administrators()
  const admin = createAdminCalls({ make, isAnswer, limits })
  const first = admin.call((to) => to.describeCluster())
  let calls = 0
  const lost = admin.call((to) =>
    ++calls === 1 ? Promise.reject(new Error('Connection timeout')) : to.describeCluster(),
  )
  await expect(Promise.all([first, lost])).resolves.toEqual([{ brokers: [] }, { brokers: [] }])
  expect(made).toEqual([{ connected: false }, { connected: true }])
})

it('does not retry a call that fails on a connection opened for it', async () => {
  const { made, make } = administrators()
  const admin = createAdminCalls({ make, isAnswer, limits })
  await expect(admin.call(() => Promise.reject(new Error('Connection timeout')))).rejects.toThrow('timeout')
  expect(made).toEqual([{ connected: false }])
})

it('does not reconnect for a call that close has ended', async () => {
  const { made, make } = administrators()
  const admin = createAdminCalls({ make, isAnswer, limits })
  const asked = admin.call((to) => to.describeCluster())
  await admin.close()
  await expect(asked).rejects.toThrow('Closed connection')
  expect(made).toEqual([{ connected: false }])
})

it('reconnects after the broker responds to a connect with an error', async () => {
  const { made, make } = administrators()
  const admin = createAdminCalls({
    make: () => (made.length === 0 ? { ...make(), connect: () => Promise.reject(missing) } : make()),
    isAnswer,
    limits,
  })
  await expect(admin.call((to) => to.describeCluster())).rejects.toBe(missing)
  await expect(admin.call((to) => to.describeCluster())).resolves.toEqual({ brokers: [] })
})

it.each(['connect', 'describeCluster'])('replaces an admin client whose %s hangs', async (call) => {
  const { made, make } = administrators()
  const silent = { ...make(), [call]: () => Promise.withResolvers<never>().promise }
  const next = [silent]
  const admin = createAdminCalls({ make: () => next.pop() ?? make(), isAnswer, limits })
  const first = admin.call((to) => to.describeCluster()).catch(String)
  await clock.advance(1000)
  expect(await first).toMatch('no answer within 1000 ms')
  await expect(admin.call((to) => to.describeCluster())).resolves.toEqual({ brokers: [] })
  expect(made).toEqual([{ connected: false }, { connected: true }])
})
