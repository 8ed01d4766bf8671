import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually } from '../../../../integration-tests/support/services/index.ts'

const numbers = (count: number) => Array.from({ length: count }, (_, number) => number)
const until = (check: () => void) => eventually(check, { expectation: 'the deliveries to arrive' })

await describeWithServices('the prefetch of an ordered quorum queue', ['rabbitmq'], ({ rabbitmq }) => {
  async function open(scope: AsyncDisposableStack, count: number, bytes: number) {
    const { url } = scope.use(await rabbitmq.createVhost())
    const topology = { queues: [{ name: 'q', ordered: true }] }
    let arrived = 0
    const connectAndCount = async () => {
      const connection = await connect(url)
      const createChannel = connection.createChannel.bind(connection)
      connection.createChannel = async () => (await createChannel()).on('delivery', () => (arrived += 1))
      return connection
    }
    const transport = scope.use(amqpTransport({ connect: connectAndCount, topology, logger: silentLogger }))
    const message = { destination: 'q', body: Buffer.alloc(bytes), headers: {} }
    await transport.publisher.publish(numbers(count).map((id) => ({ ...message, messageId: String(id) })))
    const receive = async (maxInFlight: number, acks: boolean) => {
      const seen: Delivery[] = []
      const subscription = await transport.consumer.subscribe({ source: 'q', maxInFlight }, (delivery) => {
        seen.push(delivery)
        if (acks) void delivery.accept()
      })
      return { seen, subscription, ids: () => seen.map(({ message }) => Number(message.messageId)) }
    }
    return { receive, arrived: () => arrived }
  }

  it('keeps the order when a subscriber with a lower limit takes over and stops', async () => {
    await using scope = new AsyncDisposableStack()
    const { receive } = await open(scope, 20, 10)
    for (const maxInFlight of [20, 1]) {
      const { seen, subscription } = await receive(maxInFlight, false)
      await until(() => {
        expect(seen).toHaveLength(maxInFlight)
      })
      await subscription.stop({ budgetMs: 0 })
    }
    const last = await receive(1, true)
    await until(() => {
      expect(last.ids()).toEqual(numbers(20))
    })
  })

  it('keeps 64 MiB of bodies, and fetches the others again in order', async () => {
    await using scope = new AsyncDisposableStack()
    const { receive, arrived } = await open(scope, 70, 1024 * 1024)
    const { seen, ids } = await receive(1, false)
    await until(() => {
      expect(arrived()).toBe(70)
    })
    for (const number of numbers(70)) {
      await eventually(
        () => {
          expect(seen.length).toBeGreaterThan(number)
        },
        { expectation: 'the next delivery', intervalMs: 1 },
      )
      expect(await seen[number]?.accept()).toBe('settled')
    }
    expect(ids()).toEqual(numbers(70))
    expect(seen.map(({ redelivered }) => redelivered)).toEqual(numbers(70).map((number) => number >= 64))
  })

  it('stays below 1,000 messages on each connection', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await rabbitmq.createVhost())
    const queues = numbers(7).map((number) => ({ name: `q${String(number)}`, ordered: true }))
    const roles: string[] = []
    const transport = scope.use(
      amqpTransport({
        topology: { queues },
        connect(role) {
          roles.push(role)
          return connect(url)
        },
      }),
    )
    for (const { name } of [...queues, ...queues])
      await transport.consumer.subscribe({ source: name, maxInFlight: 1 }, () => undefined)
    expect(roles).toEqual(['consume', 'consume', 'consume'])
  })
})
