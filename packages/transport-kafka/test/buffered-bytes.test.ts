import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { describe, expect, it } from '@jest/globals'
import { createKeyedLine } from '../src/consuming/keyed-line.ts'
import { createPartitionLine, type OffsetRecord, type OnQueued } from '../src/consuming/partition-line.ts'
import { arrangeSubscription } from './support/arrange-subscription.ts'

it('pauses a partition when 32 MiB are buffered, and resumes it when there is room', async () => {
  const { kafka, clock, nth } = await arrangeSubscription({ maxInFlight: 1, prefetch: 100 })
  const value = new Uint8Array(12 * 1024 * 1024)
  kafka.calls.length = 0
  for (const offset of [0n, 1n, 2n, 3n]) {
    expect(kafka.calls).toEqual([])
    const records = [{ offset, key: null, value, headers: {}, timestampMs: 0 }]
    void kafka.members[0]?.onRecords({
      partition: 0,
      askedFor: offset,
      first: offset,
      next: offset + 1n,
      end: 9n,
      records,
    })
    await clock.advance(2000)
  }
  expect(kafka.calls).toEqual(['pause 0'])
  void nth(0).accept()
  await clock.advance(1)
  expect(kafka.calls).toEqual(['pause 0', 'resume 0'])
})

describe.each([
  ['offset', (onQueued?: OnQueued<OffsetRecord>) => createPartitionLine(onQueued)],
  ['key', (onQueued?: OnQueued<OffsetRecord>) => createKeyedLine(() => 'key', onQueued)],
])('the buffer of a partition that is ordered by %s', (_, create) => {
  it('counts requeued and blocked records as buffered', () => {
    let queued = 0
    const line = create((_record, change) => (queued += change))
    line.add([{ offset: 0n }, { offset: 1n }, { offset: 2n }])
    line.take(0)
    line.take(0)
    expect(queued).toBe(1)
    line.putBack(0n, 10)
    expect([line.take(0), queued]).toEqual([undefined, 2])
    line.rewind()
    expect(queued).toBe(3)
  })

  it('does not retain a finished record while others wait', async () => {
    const line = create()
    line.add([{ offset: 0n }, { offset: 1n }])
    const take = (): WeakRef<object> => new WeakRef(line.take(0)?.record ?? line)
    const finished = take()
    line.finish(0n)
    await setImmediate()
    setFlagsFromString('--expose-gc')
    runInNewContext('gc()')
    expect([finished.deref() === undefined, line.waiting]).toEqual([true, 1])
  })
})
