import { createHash, randomBytes } from 'node:crypto'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { describe, expect, it } from '@jest/globals'
import { manualClock, type TestDestination } from '@litebus/conformance'
import { silentLogger, type Transport } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { hopHeaders } from '@litebus/core/adapter'
import { brokerPlace, createRedrive, memoryAudit, storePlace, type RedriveReport } from '@litebus/redrive'
import { postgresStorage } from '@litebus/storage-postgres'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { sqsTransport } from '@litebus/transport-sqs'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { createSqsQueue, sqsSettings } from '../../../support/services/sqs/sqs-client.ts'
import { eventually } from '../../../support/services/index.ts'
import { startServiceBusProcess } from '../../../support/services/servicebus/service-bus-process.ts'
import { withSqs } from '../../../support/services/sqs/sqs-client.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'
import { testedTransports } from '../../../support/transports/tested-transports.ts'

const count = 10_000
const portion = 500
const bodyBytes = 20_000
const ratePerSecond = 500

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void
/** Bytes in use after garbage collection. */
const inUse = (): number => {
  // The second collection finishes freeing buffers, which the first leaves to another thread.
  collect()
  collect()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

await describeWithServices('a redrive of 10 000 dead letters', ['postgres'], ({ postgres }) => {
  it('keeps their metadata in memory but not their bodies, and audits each of them', async () => {
    await using database = await postgres.createDatabase()
    await using storage = postgresStorage({ connection: database.url, listen: false, logger: silentLogger })
    await storage.schema.migrate()
    const { inbox } = storage
    let isMended = false
    const handle = async (): Promise<number> => {
      const { envelopes } = await inbox.lease({ owner: 'w', limit: 100, leaseMs: 60_000, maxAttempts: 9 })
      await inbox.settle(
        envelopes.map(({ lease }) =>
          isMended
            ? { kind: 'succeeded', lease }
            : { kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'CLOSED' },
        ),
      )
      return envelopes.length
    }
    for (let stored = 0; stored < count; stored += portion) {
      const body = randomBytes(bodyBytes)
      await inbox.append(
        Array.from({ length: portion }, () => ({
          id: uuidV7(),
          contractName: 'order-placed',
          contractVersion: 1,
          body,
        })),
      )
      while ((await handle()) > 0);
    }
    isMended = true

    const clock = manualClock()
    const tool = createRedrive({
      places: [storePlace({ store: inbox, principal: 'operator' })],
      audit: storage.redriveAudit,
      credentials: { application: ['orders'] },
      clock,
      logger: silentLogger,
    })
    const before = inUse()
    let most = 0
    let report: RedriveReport | undefined
    const done = tool
      .execute(await tool.plan(), {
        approval: {
          approver: 'a',
          reason: 'b',
          scope: ['inbox'],
          expiresAt: new Date(clock.now() + 3_600_000),
        },
        ratePerSecond,
        onProgress: () => {
          most = Math.max(most, inUse() - before)
        },
      })
      .then((ended) => (report = ended))
    while (report === undefined) {
      await clock.advance(50)
      await handle()
    }
    await done
    expect(report.groups).toMatchObject([{ chosen: count, moved: count, completed: count, failedAgain: 0 }])
    // The metadata of the dead letters, and a few pages of bodies.
    expect(most).toBeLessThan((count * bodyBytes) / 4)
    const settled = new Set<string>()
    for await (const { step, letterId } of storage.redriveAudit.read({ place: 'inbox' }))
      if (step === 'settled') settled.add(letterId)
    expect(settled.size).toBe(count)
  }, 600_000)
})

const digestOf = (body: Uint8Array): string => createHash('sha256').update(body).digest('hex')

/** Opens a broker with two empty destinations for the time of some work. */
type WithBroker = (
  work: (transport: Transport, orders: TestDestination, dead: TestDestination) => Promise<void>,
) => Promise<void>

function itHoldsOneWindow(withBroker: WithBroker): void {
  it.each([
    { letters: count, bytes: bodyBytes, limit: count, maxHeldBytes: 64_000_000 },
    { letters: 200, bytes: 400_000, limit: count, maxHeldBytes: 20_000_000 },
    { letters: 400, bytes: 200_000, limit: 150, maxHeldBytes: 10_000_000 },
  ])(
    'of $letters letters of $bytes bytes with a limit of $limit holds one window of bodies, and leaves other causes',
    ({ letters, bytes, limit, maxHeldBytes }) =>
      withBroker(async (transport, orders, dead) => {
        const digests = new Map<string | undefined, string>()
        for (let parked = 0; parked < letters; parked += 20) {
          const messages = Array.from({ length: 20 }, (_, index) => ({
            destination: dead.destination,
            messageId: uuidV7(),
            body: randomBytes(bytes),
            headers: {
              [hopHeaders.originDestination]: orders.destination,
              [hopHeaders.failureCode]: index % 10 === 0 ? 'STAYS' : `MENDED_${String(index % 2)}`,
            },
          }))
          await transport.publisher.publish(messages)
          for (const { messageId, body, headers } of messages)
            if (headers[hopHeaders.failureCode] !== 'STAYS') digests.set(messageId, digestOf(body))
        }
        const before = inUse()
        let most = 0
        const measure = (): void => {
          most = Math.max(most, inUse() - before)
        }
        let batches = 0
        const audit = memoryAudit()
        const tool = createRedrive({
          places: [
            brokerPlace({
              transport,
              source: dead.source,
              principal: 'operator',
              keepsReturned: true,
              maxHeldBytes,
              // A read times out after 30 times this value, and KafkaJS is slow under Jest.
              quietMs: 5000,
            }),
          ],
          audit: {
            ...audit,
            // Called while a dead-letter place is open, also during planning.
            countRedrives(...asked) {
              measure()
              return audit.countRedrives(...asked)
            },
          },
          credentials: { application: ['orders'] },
        })
        const { groups } = await tool.groups({ limit })
        const mended = groups.filter(({ failure }) => failure.code !== 'STAYS').map(({ groupId }) => groupId)
        const plan = await tool.plan({ groups: mended, limit })
        expect(plan.cutOff).toHaveLength(limit < letters ? 1 : 0)
        const report = await tool.execute(plan, {
          approval: {
            approver: 'a',
            reason: 'b',
            scope: [dead.source],
            expiresAt: new Date(Date.now() + 600_000),
          },
          watchMs: 0,
          ratePerSecond: 10_000,
          onProgress() {
            // Garbage collection is slow: measure about ten times, however many batches there are.
            if (batches % Math.ceil(letters / 1000) === 0) measure()
            batches += 1
          },
          ...(limit < letters ? { stages: [] } : {}),
        })
        // One window, the client's buffers, and the metadata and audit records of each dead letter.
        expect(most).toBeLessThan(maxHeldBytes + 15_000_000 + letters * 5000)
        const moved = report.groups.reduce((sum, group) => sum + group.moved, 0)
        // Partitions are read in no fixed order, so the first letters of a topic differ a little each time.
        expect(moved).toBeGreaterThanOrEqual(limit < letters ? limit / 2 : digests.size)
        expect(audit.records.filter(({ step }) => step === 'settled')).toHaveLength(moved)
        expect(audit.records.filter(({ step }) => step === 'kept')).toEqual([])

        const arrived: (readonly [string | undefined, string])[] = []
        const reader = await transport.consumer.subscribe(
          { source: orders.source, maxInFlight: 100 },
          (delivery) => {
            arrived.push([delivery.message.messageId, digestOf(delivery.message.body)])
            void delivery.accept()
          },
        )
        await eventually(
          () => {
            expect(arrived.length).toBe(moved)
          },
          { expectation: 'all copies to arrive', timeoutMs: 120_000 },
        )
        await reader.stop({ budgetMs: 5000 })
        expect(new Map(arrived).size).toBe(moved)
        expect(arrived.filter(([id, digest]) => digests.get(id) !== digest)).toEqual([])
        const left = await tool.groups()
        expect(left.groups.reduce((sum, group) => sum + group.count, 0)).toBe(letters - moved)
      }),
    600_000,
  )
}

await describeTransports(
  'a redrive from a broker',
  ({ withPath }) => {
    itHoldsOneWindow((work) =>
      withPath(async ({ fixture }) => {
        const [orders, dead] = [
          await fixture.createDestination('plain'),
          await fixture.createDestination('plain'),
        ]
        await using transport = fixture.connect()
        await work(transport, orders, dead)
      }),
    )
  },
  testedTransports.filter(({ package: name }) => name === 'transport-amqp' || name === 'transport-kafka'),
)

// The fixtures of SQS and Service Bus keep every message in this process, and would be measured as well.
const queue = (name: string): TestDestination => ({ destination: name, source: name })

await describeWithServices('a redrive from SQS', ['sqs'], ({ sqs }) => {
  itHoldsOneWindow(async (work) => {
    await using queues = await sqs.createQueues()
    const [orders, dead] = [queue(`${queues.prefix}orders`), queue(`${queues.prefix}dead`)]
    await withSqs(queues.url, async (client) => {
      for (const { source } of [orders, dead]) await createSqsQueue(client, { name: source })
    })
    await using transport = sqsTransport({ clientOptions: sqsSettings(queues.url), receiveWaitMs: 1000 })
    await work(transport, orders, dead)
  })
})

describe('a redrive from Service Bus', () => {
  itHoldsOneWindow(async (work) => {
    await using server = await startServiceBusProcess()
    const [orders, dead] = [queue('orders'), queue('dead')]
    for (const { source } of [orders, dead]) await server.createQueue(source)
    const { connectionString } = server
    await using transport = azureServiceBusTransport({ connectionString, maxMessageBytes: 1_000_000 })
    await work(transport, orders, dead)
  })
})
