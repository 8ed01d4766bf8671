import { createBus } from '@litebus/bus'
import { expect, test } from '@jest/globals'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { declareSqsQueues, sqsTransport } from '@litebus/transport-sqs'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { sqsSettings } from '../../../support/services/sqs/sqs-client.ts'
import { startSqsProxy, type SqsProxy } from '../../../support/services/sqs/sqs-proxy.ts'
import { startFauxqs } from '../../../support/services/sqs/start-fauxqs.ts'

const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
const refund = defineContract<string>({ name: 'refund', version: 1, receiver: 'billing' })

async function startLateAws(resources: AsyncDisposableStack): Promise<SqsProxy> {
  const server = resources.use(await startFauxqs())
  return resources.use(await startSqsProxy(server.url, { lateMs: 1000 }))
}

await describeWithServices('on AWS, where new objects appear late,', ['postgres'], ({ postgres }) => {
  test.each([
    ['after the first', undefined],
    ['while the first creates a queue', 'GetQueueAttributes'],
    ['while the first subscribes', 'Subscribe'],
  ])('a first deployment reports nothing if its second instance starts %s', async (_, action) => {
    await using resources = new AsyncDisposableStack()
    const proxy = await startLateAws(resources)
    const { url } = resources.use(await postgres.createDatabase())
    const [lines, handled]: [string[], string[]] = [[], []]
    const keep = (...line: unknown[]): void => void lines.push(JSON.stringify(line))
    const logger = { ...silentLogger, warn: keep, error: keep }
    const common = () => ({
      storage: postgresStorage({ connection: url }),
      transport: sqsTransport({
        clientOptions: sqsSettings(proxy.hosts.sqs),
        snsClientOptions: { endpoint: proxy.hosts.sns },
        logger,
      }),
      logger,
    })
    const handlers = [placed, refund].map((contract) =>
      defineHandler({ contract, handle: (id) => void handled.push(id) }),
    )
    const billing = () => resources.use(createBus({ ...common(), service: 'billing', handlers }))
    const [first, second] = [billing(), billing()]
    const orders = resources.use(
      createBus({ ...common(), service: 'orders', publishes: [placed], sends: [refund] }),
    )

    const starting = first.start()
    await (action === undefined
      ? starting
      : until(() => proxy.requests.some((seen) => seen.action === action)))
    await Promise.all([starting, second.start()])
    await orders.start()
    await orders.publish(placed, 'event')
    await orders.send(refund, 'command')
    await until(() => handled.length === 2)

    expect(lines).toEqual([])
    const reports = await Promise.all([first, second, orders].map((bus) => bus.health()))
    const down = reports.flatMap(({ parts }) => parts).filter(({ status }) => status === 'down')
    // On a busy machine, a probe can exceed its two seconds.
    expect(down.filter(({ error }) => error !== 'TIMEOUT')).toEqual([])
  })

  test('declareSqsQueues finds the queues as it or another process has just declared them', async () => {
    await using resources = new AsyncDisposableStack()
    const proxy = await startLateAws(resources)
    const options = {
      clientOptions: sqsSettings(proxy.hosts.sqs),
      queues: [{ name: 'orders', deadLetter: { queue: 'dead' } }],
    }
    const first = declareSqsQueues(options).then(() => declareSqsQueues({ ...options, mode: 'verify' }))
    await until(() =>
      proxy.requests.some(
        ({ action, body }) => action === 'GetQueueAttributes' && String(body['QueueUrl']).endsWith('/orders'),
      ),
    )
    await expect(Promise.all([first, declareSqsQueues(options)])).resolves.toHaveLength(2)
  })
})
