import { describe, expect, it } from '@jest/globals'
import { isLiteBusError } from '@litebus/core'
import { hideAborted } from '../../src/kafkajs/aborted-records.ts'
import { joinFake, logged, type LoggedBatch } from '../support/fake-kafkajs-consumer.ts'

/** A record batch with a long compacted tail, followed by another batch. */
const gapOf = (length: number): readonly LoggedBatch[] => [
  { first: 0, last: 9, left: [logged(3)] },
  { first: 10, last: 19 + length, left: [logged(10), logged(12)] },
  { first: 20 + length, last: 20 + length, left: [logged(20 + length)] },
]

describe('a group member over KafkaJS', () => {
  it.each([100, 100_000])(
    'skips a gap of %i offsets at the end of a record batch in one step',
    async (length) => {
      const { readAll, fetched } = await joinFake(gapOf(length))
      expect(await readAll()).toBe(3)
      expect(fetched.map(({ askedFor, next }) => [askedFor, next])).toEqual([
        [0n, 10n],
        [10n, BigInt(20 + length)],
        [BigInt(20 + length), BigInt(21 + length)],
      ])
    },
  )

  it.each([100, 100_000])(
    'finds the end of a gap of %i offsets in a few steps when it starts inside the gap',
    async (length) => {
      const start = 13 + length / 2
      const { readAll, fetched } = await joinFake(gapOf(length), start)
      expect(await readAll()).toBeLessThan(12)
      expect(fetched.map(({ askedFor, next }) => [askedFor, next])).toEqual([
        [BigInt(start), BigInt(20 + length)],
        [BigInt(20 + length), BigInt(21 + length)],
      ])
    },
  )

  it('skips the transactions that the broker lists as aborted, with or without their markers', async () => {
    const by = (producerId: string, inTransaction = true) => ({
      batchContext: { producerId, inTransaction },
    })
    const end = (kind: number, producerId: string) => ({
      ...by(producerId),
      isControlRecord: true,
      key: Buffer.from([0, 0, 0, kind]),
    })
    const left = [
      logged(0, by('aborted')),
      logged(1, { ...by('committed'), key: Buffer.alloc(4) }),
      logged(2, { ...by('aborted'), key: Buffer.alloc(4) }),
      logged(3, by('none', false)),
      logged(4, end(0, 'aborted')),
      logged(5, end(1, 'committed')),
      logged(6, by('aborted')),
      logged(7, by('unmarked')),
    ]
    const abortedTransactions = [
      { producerId: 'unmarked', firstOffset: '7' },
      { producerId: 'aborted', firstOffset: '0' },
    ]
    const { messages } = hideAborted({ messages: left, abortedTransactions })
    const { fetch, fetched } = await joinFake([{ first: 0, last: 7, left: messages }])
    await fetch()
    expect(fetched[0]?.records.map(({ offset }) => Number(offset))).toEqual([1, 3, 6])
  })

  it('ignores pause, resume and seek between a client crash and its crash event', async () => {
    const { membership, calls, ended, crash } = await joinFake()
    const error = new Error('crashed')
    const tell = crash(error)
    membership.pause([0])
    membership.resume([0])
    membership.seek(0, 0n)
    tell()
    expect([calls, ended]).toEqual([[], [error]])
  })

  it.each([
    ['KafkaJSNotImplemented', 'ZSTD compression not implemented', /ZSTD.*register it in CompressionCodecs/u],
    ['RangeError', 'Maximum call stack size exceeded', /more than KafkaJS can take/u],
  ])('reports an unrecoverable read error with advice: %s', async (name, message, advice) => {
    const { ended, crash } = await joinFake()
    crash(new Error('given up', { cause: Object.assign(new Error(message), { name }) }))()
    expect(isLiteBusError(ended[0], 'TOPOLOGY_MISMATCH')).toBe(true)
    expect(String(ended[0])).toMatch(advice)
  })
})
