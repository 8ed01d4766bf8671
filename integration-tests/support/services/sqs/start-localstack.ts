import { startContainer } from '../container-engine.ts'
import type { SqsServer } from './start-fauxqs.ts'

const port = 4566

/** Starts LocalStack in a container, by the last image that needs no account. */
export async function startLocalStack(): Promise<SqsServer> {
  const container = await startContainer({
    image: 'localstack/localstack:4.14.0',
    port,
    environment: { SERVICES: 'sqs', SQS_ENDPOINT_STRATEGY: 'path', DISABLE_EVENTS: '1' },
    readyLog: /Ready\./,
    readyTimes: 1,
  })
  return {
    url: `http://${container.getHost()}:${String(container.getMappedPort(port))}`,
    async [Symbol.asyncDispose]() {
      await container.stop()
    },
  }
}
