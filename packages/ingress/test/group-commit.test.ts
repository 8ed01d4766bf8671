import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { bench, contractHeaders, type Bench } from './arrange.ts'

const keyed = (key: string, messageId: string) => ({
  messageId,
  orderingKey: key,
  headers: { ...contractHeaders, 'litebus-ordering-key': key },
})
const stored = async (parts: Bench) => (await parts.rows()).map(({ message }) => String(message.sourceId))

function slowWrites(parts: Bench) {
  const writes: string[] = []
  parts.before = (ids) => {
    writes.push(ids.join(' '))
    return sleep(parts.clock, 10)
  }
  return writes
}

describe('an ingress with default options', () => {
  it('writes one delivery at once, and all that arrive meanwhile together, in key order', async () => {
    const parts = bench()
    const writes = slowWrites(parts)
    await using ingress = parts.ingress()
    await ingress.start()
    parts.order('first')
    await parts.clock.advance(0)
    expect(writes).toEqual(['first'])
    parts.put(keyed('a', 'a1'), keyed('a', 'a2'), { messageId: 'b' }, keyed('a', 'a3'))
    await parts.clock.advance(15)
    expect([writes, ingress.counts().acked]).toEqual([['first', 'a1 b a2 a3'], 1])
    await parts.clock.advance(100)
    expect([writes.length, ingress.counts().acked]).toEqual([2, 5])
  })

  it('limits the bytes of a write', async () => {
    const parts = bench()
    const writes = slowWrites(parts)
    const body = Buffer.from(JSON.stringify({ id: 'x'.repeat(600_000) }))
    parts.put({ ...keyed('a', '1'), body }, { ...keyed('a', '2'), body }, { messageId: '3', body })
    await using ingress = parts.ingress()
    await ingress.start()
    await parts.clock.advance(100)
    expect(writes.toSorted()).toEqual(['1', '2', '3'])
  })

  it('keeps the order of each key whichever writes fail', async () => {
    const steps = fc.array(
      fc.record({
        key: fc.constantFrom('a', 'b'),
        fault: fc.constantFrom('', '', 'outage', 'error'),
        gapMs: fc.constantFrom(0, 0, 7, 500),
      }),
      { minLength: 4, maxLength: 12 },
    )
    await fc.assert(
      fc.property(steps, async (messages) => {
        const parts = bench([{ name: 'billing', ordered: true }])
        const ids = messages.map(({ key }, n) => `${key}${String(n)}`)
        const faults = new Map(messages.map(({ fault }, n) => [ids[n], [fault, fault]]))
        parts.before = async (written) => {
          await sleep(parts.clock, 10)
          const drawn = written.map((id) => faults.get(id)?.pop())
          if (drawn.includes('outage')) throw new StoreUnavailableError('down')
          if (drawn.includes('error')) throw new Error('transient')
        }
        await using ingress = parts.ingress()
        await ingress.start()
        for (const [n, { key, gapMs }] of messages.entries()) {
          parts.put(keyed(key, String(ids[n])))
          if (gapMs > 0) await parts.clock.advance(gapMs)
        }
        await parts.clock.advance(3_600_000)
        const byKey = (list: string[]) => list.toSorted((x, y) => x.charCodeAt(0) - y.charCodeAt(0))
        expect(byKey(await stored(parts))).toEqual(byKey(ids))
      }),
      { numRuns: 60 },
    )
  })
})
