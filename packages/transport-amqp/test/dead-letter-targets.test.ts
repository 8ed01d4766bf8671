import { describe, expect, it } from '@jest/globals'
import { amqpTransport, type AmqpQueue, type AmqpTopology } from '@litebus/transport-amqp'
import { deadLetterTargets } from '../src/topology/dead-letter-targets.ts'

describe('dead-letter target queues', () => {
  const topology: AmqpTopology = {
    exchanges: [
      { name: 'topic' },
      { name: 'direct', type: 'direct' },
      { name: 'all', type: 'fanout' },
      { name: 'headers', type: 'headers' },
      { name: 'ring', type: 'fanout' },
    ],
    bindings: [
      { exchange: 'topic', queue: 'failed', routingKey: '*.failed.#' },
      { exchange: 'topic', queue: 'everything', routingKey: '#' },
      { exchange: 'direct', queue: 'one', routingKey: 'one' },
      { exchange: 'all', toExchange: 'direct' },
      { exchange: 'headers', queue: 'some' },
      { exchange: 'ring', toExchange: 'ring' },
      { exchange: 'amq.fanout', queue: 'built-in' },
    ],
  }
  it.each<[AmqpQueue['deadLetter'], readonly string[]]>([
    [undefined, []],
    [{ routingKey: 'dead' }, ['dead']],
    [{}, []],
    [{ exchange: 'topic', routingKey: 'order.failed' }, ['failed', 'everything']],
    [{ exchange: 'topic', routingKey: 'order.failed.twice' }, ['failed', 'everything']],
    [{ exchange: 'topic', routingKey: 'failed' }, ['everything']],
    [{ exchange: 'topic' }, ['everything']],
    [{ exchange: 'direct', routingKey: 'one' }, ['one']],
    [{ exchange: 'direct', routingKey: 'two' }, []],
    [{ exchange: 'all', routingKey: 'one' }, ['one']],
    [{ exchange: 'all' }, []],
    [{ exchange: 'headers', routingKey: 'one' }, []],
    [{ exchange: 'ring' }, []],
    [{ exchange: 'amq.fanout' }, ['built-in']],
    [{ exchange: 'undeclared', routingKey: 'one' }, []],
  ])('of %j are %j', (deadLetter, expected) => {
    const queue: AmqpQueue = { name: 'q', ...(deadLetter === undefined ? {} : { deadLetter }) }
    expect(deadLetterTargets(topology, queue)).toEqual(expected)
  })

  it.each<[Partial<AmqpQueue>, boolean]>([
    [{ maxLength: 10, overflow: 'reject-publish' }, false],
    [{ arguments: { 'x-max-length-bytes': 1000, 'x-overflow': 'reject-publish' } }, false],
    [{ overflow: 'reject-publish' }, true],
    [{ maxLength: 10, overflow: 'drop-head' }, true],
    [{ kind: 'quorum', maxLength: 10, overflow: 'reject-publish' }, true],
  ])('count unless they refuse messages when full: %j is %p', (limits, counts) => {
    const queues: readonly AmqpQueue[] = [
      { name: 'work', deadLetter: { routingKey: 'dead' } },
      { name: 'dead', kind: 'classic', ...limits },
    ]
    const transport = amqpTransport({ url: 'amqp://127.0.0.1', topology: { queues } })
    expect(transport.capabilitiesOf('work').nativeDeadLetter).toBe(counts)
  })

  it('enable nativeDeadLetter only if a target exists or the strategy is at-least-once', () => {
    const queues: readonly AmqpQueue[] = [
      { name: 'named', deadLetter: { routingKey: 'dead' } },
      { name: 'by key of the message', deadLetter: {} },
      { name: 'unbound', deadLetter: { exchange: 'elsewhere', routingKey: 'dead' } },
      {
        name: 'kept until taken',
        overflow: 'reject-publish',
        deadLetter: { exchange: 'elsewhere', strategy: 'at-least-once' },
      },
    ]
    const transport = amqpTransport({ url: 'amqp://localhost', topology: { queues } })
    expect(queues.map(({ name }) => transport.capabilitiesOf(name).nativeDeadLetter)).toEqual([
      true,
      false,
      false,
      true,
    ])
  })
})
