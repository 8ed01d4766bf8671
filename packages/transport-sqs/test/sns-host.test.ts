import { SNS } from '@aws-sdk/client-sns'
import { SQSClient } from '@aws-sdk/client-sqs'
import { describe, expect, jest, test } from '@jest/globals'
import { sqsTransport } from '@litebus/transport-sqs'
import { topologyOf } from '../../../integration-tests/support/transports/service-topology.ts'

/** The host of the first SNS request. The request handler only records it, and opens no connection. */
async function snsHostFor(endpoint: string, way: string, snsClientOptions: object = {}): Promise<unknown> {
  const hosts: string[] = []
  const requestHandler = {
    handle({ hostname }: { readonly hostname: string }): Promise<never> {
      hosts.push(hostname)
      return Promise.reject(new Error('not sent'))
    },
  }
  const region = /(?:eu|us|cn)-[a-z]+-\d/u.exec(endpoint)?.[0] ?? 'us-east-1'
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' }
  const clientOptions = { endpoint, region, credentials, requestHandler }
  await using transport = sqsTransport({
    ...(way === 'client' ? { client: new SQSClient(clientOptions) } : { clientOptions }),
    snsClientOptions: { requestHandler, ignoreConfiguredEndpointUrls: true, ...snsClientOptions },
  })
  await expect(topologyOf(transport, { publishes: ['orders'] }).verify()).rejects.toThrow('sns:ListTopics')
  return hosts[0]
}

describe.each(['clientOptions', 'client'])('SNS requests, with the SQS endpoint in %s,', (way) => {
  test.each([
    ['sqs.eu-central-1.amazonaws.com', 'sns.eu-central-1.amazonaws.com'],
    ['eu-west-1.queue.amazonaws.com', 'sns.eu-west-1.amazonaws.com'],
    ['sqs-fips.us-east-2.amazonaws.com', 'sns-fips.us-east-2.amazonaws.com'],
    ['sqs.eu-west-1.api.aws', 'sns.eu-west-1.api.aws'],
    ['sqs.cn-north-1.amazonaws.com.cn', 'sns.cn-north-1.amazonaws.com.cn'],
    ['vpce-0a1b-2c3d.sqs.us-west-2.vpce.amazonaws.com', 'sns.us-west-2.amazonaws.com'],
    ['sqs.us-east-1.emulator.test', 'sqs.us-east-1.emulator.test'],
    ['127.0.0.1', '127.0.0.1'],
  ])('go from %s to %s', async (sqs, sns) => {
    expect(await snsHostFor(`https://${sqs}`, way)).toBe(sns)
  })

  test('go to the endpoint in snsClientOptions', async () => {
    const own = { endpoint: 'http://127.0.0.1:1' }
    expect(await snsHostFor('https://sqs-fips.us-east-2.amazonaws.com', way, own)).toBe('127.0.0.1')
  })
})

test('SNS requests go through the class SNS, which the tests of an application can mock', async () => {
  using send = jest.spyOn(SNS.prototype, 'send')
  await snsHostFor('https://127.0.0.1', 'clientOptions')
  expect(send).toHaveBeenCalled()
})
