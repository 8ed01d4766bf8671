import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import type { KafkaDriverProducer } from '../src/driver.ts'
import { createProducers, ProducerUnavailable } from '../src/publishing/producers.ts'

function arrange({ failOpening = 0 } = {}) {
  const opened: { closed: boolean }[] = []
  let failures = failOpening
  const clock = manualClock()
  const driver = {
    openProducer() {
      if (failures-- > 0) return Promise.reject(new Error('refused'))
      const state = { closed: false }
      opened.push(state)
      const producer: KafkaDriverProducer = {
        write: () => Promise.resolve(),
        close() {
          state.closed = true
          return Promise.resolve()
        },
      }
      return Promise.resolve(producer)
    },
  }
  return { clock, opened, producers: createProducers(driver, { clock, writeTimeoutMs: 1000 }) }
}

let place = 0
/** The named partitions, or by default a partition that no other write uses. */
const places = (...names: readonly string[]): ReadonlySet<string> =>
  new Set(names.length === 0 ? [String((place += 1))] : names)

const nothing = (): Promise<void> => Promise.resolve()
const failing = (): Promise<void> => Promise.reject(new Error('lost'))

describe('the producer in use', () => {
  it('is the same while its writes succeed', async () => {
    const { opened, producers } = arrange()
    await Promise.all([producers.write(places(), nothing), producers.write(places(), nothing)])
    await producers.write(places(), nothing)
    expect(opened).toEqual([{ closed: false }])
  })

  it('is replaced after a failed write, so that no later write uses its producer id', async () => {
    const { opened, producers } = arrange()
    await expect(producers.write(places(), failing)).rejects.toThrow('lost')
    await producers.write(places(), nothing)
    expect(opened).toEqual([{ closed: true }, { closed: false }])
  })

  it('is replaced for a write to a partition that it is still writing to', async () => {
    const { opened, producers } = arrange()
    const { promise, resolve } = Promise.withResolvers<undefined>()
    const used: KafkaDriverProducer[] = []
    const write = (...names: readonly string[]): Promise<void> =>
      producers.write(places(...names), async (producer) => {
        used.push(producer)
        await promise
      })
    const writes = [write('a', 'b'), write('c'), write('b', 'd'), write('e')]
    await new Promise(setImmediate)
    const [first, second, third, fourth] = used
    expect([first === second, second === third, third === fourth]).toEqual([true, false, true])
    expect(opened.map(({ closed }) => closed)).toEqual([false, false])
    resolve(undefined)
    await Promise.all(writes)
    await producers.close()
    expect(opened.map(({ closed }) => closed)).toEqual([true, true])
  })

  it('is replaced when a write times out, and closed when that write ends', async () => {
    const { clock, opened, producers } = arrange()
    const { promise, resolve } = Promise.withResolvers<undefined>()
    const silent = producers.write(places(), () => promise).catch(() => 'too long')
    await clock.advance(1000)
    expect(await silent).toBe('too long')
    await producers.write(places(), nothing)
    expect(opened.map(({ closed }) => closed)).toEqual([false, false])
    resolve(undefined)
    await new Promise(setImmediate)
    expect(opened.map(({ closed }) => closed)).toEqual([true, false])
  })

  it('sends nothing if it opens after the write has timed out', async () => {
    const { promise, resolve } = Promise.withResolvers<undefined>()
    const clock = manualClock()
    const producer: KafkaDriverProducer = { write: nothing, close: nothing }
    const producers = createProducers(
      { openProducer: () => promise.then(() => producer) },
      { clock, writeTimeoutMs: 1000 },
    )
    let written = false
    const late = producers
      .write(places(), () => {
        written = true
        return Promise.resolve()
      })
      .catch(() => 'too long')
    await clock.advance(1000)
    expect(await late).toBe('too long')
    resolve(undefined)
    await new Promise(setImmediate)
    expect(written).toBe(false)
  })

  it('is closed only after its in-flight writes have ended', async () => {
    const { opened, producers } = arrange()
    const { promise, resolve } = Promise.withResolvers<undefined>()
    const slow = producers.write(places(), async () => {
      await promise
    })
    await expect(producers.write(places(), failing)).rejects.toThrow('lost')
    expect(opened[0]?.closed).toBe(false)
    resolve(undefined)
    await slow
    await producers.close()
    expect(opened[0]?.closed).toBe(true)
  })

  it('is opened again by the next write after a failure to open', async () => {
    const { opened, producers } = arrange({ failOpening: 1 })
    await expect(producers.write(places(), nothing)).rejects.toThrow(ProducerUnavailable)
    await producers.write(places(), nothing)
    expect(opened).toHaveLength(1)
  })
})
