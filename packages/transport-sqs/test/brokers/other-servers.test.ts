import { afterAll, beforeAll, describe, it } from '@jest/globals'
import { registerSuite, transportConformance } from '@litebus/conformance'
import type { SqsTransportOptions } from '@litebus/transport-sqs'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { openSqsFixture, sqsProfile, type SqsQueueKind } from '../support/sqs-fixture.ts'

/** A server that the suite runs on beside the default one. */
interface OtherServer {
  readonly name: string
  readonly service: 'startElasticMq' | 'startLocalStack'
  readonly kinds: readonly SqsQueueKind[]
  readonly options: SqsTransportOptions
}

const long = process.env['LITEBUS_LONG'] === '1'
const both = ['standard', 'fifo'] as const
const servers: readonly OtherServer[] = [
  {
    // It brings several messages of a group in one receive, which the default server does not.
    name: 'ElasticMQ',
    service: 'startElasticMq',
    kinds: long ? both : ['fifo'],
    // Its request size limit is a quarter of the real service's.
    options: { maxMessageBytes: 200 * 1024, maxBatchBytes: 256 * 1024 },
  },
  ...(long ? [{ name: 'LocalStack', service: 'startLocalStack', kinds: both, options: {} } as const] : []),
]

for (const { name, service, kinds, options } of servers) {
  await describeWithServices(`the SQS transport on ${name}`, [service], (provided) => {
    let server: Awaited<ReturnType<(typeof provided)[typeof service]>>

    beforeAll(async () => {
      server = await provided[service]()
    }, 300_000)
    afterAll(async () => {
      await server[Symbol.asyncDispose]()
    })

    for (const kind of kinds) {
      const suite = transportConformance({
        adapter: `${name}, ${kind} queue`,
        // Streams need SNS, which ElasticMQ does not have.
        profile: { ...sqsProfile(kind, options), topology: false },
        open: (scope) => openSqsFixture(scope, { url: server.url, prefix: 'suite-' }, kind, options),
      })
      // Outside long mode, run only the cases where this server reveals more than the default one.
      const cases = suite.cases.filter(({ title }) => long || title.startsWith('ordering:'))
      registerSuite({ ...suite, cases }, { describe, it })
    }
  })
}
