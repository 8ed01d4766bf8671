import { describe, expect, it } from '@jest/globals'
import { topologyFaults } from '../src/topology/check-topology.ts'
import { allQueues, delayFor } from '../src/topology/delay-queues.ts'
import { queueArguments } from '../src/topology/topology.ts'

describe('delays of a queue', () => {
  it('are separate queues that dead-letter back at least once', () => {
    const [queue, first, ...rest] = allQueues({
      queues: [{ name: 'work', kind: 'classic', delays: [50, 100] }],
    })
    expect([queue?.name, first?.name, rest.map(({ name }) => name)]).toEqual([
      'work',
      'work.delay.50',
      ['work.delay.100'],
    ])
    expect(first === undefined ? {} : queueArguments(first)).toEqual({
      'x-queue-type': 'quorum',
      'x-message-ttl': 50,
      'x-overflow': 'reject-publish',
      'x-dead-letter-exchange': '',
      'x-dead-letter-routing-key': 'work',
      'x-dead-letter-strategy': 'at-least-once',
    })
  })

  it('are never shorter than the requested delay', () => {
    const queue = { name: 'work', delays: [1000, 10, 100] }
    expect([1, 10, 11, 100, 999, 1000].map((delayMs) => delayFor(queue, delayMs))).toEqual([
      10, 10, 100, 100, 1000, 1000,
    ])
    expect(delayFor(queue, 1001)).toBeUndefined()
    expect(delayFor(undefined, 1)).toBeUndefined()
  })

  it.each([
    [[0], /delays\[0\]/u],
    [[1.5], /delays\[0\]/u],
    [[2 ** 32], /delays\[0\]/u],
    [[10, 10], /found twice: work\.delay\.10/u],
    [Array.from({ length: 33 }, (_, index) => index + 1), /at most 32 entries, found 33/u],
  ])('refuse %j', (wrong, fault) => {
    expect(topologyFaults({ queues: [{ name: 'work', delays: wrong }] }).join('; ')).toMatch(fault)
  })
})
