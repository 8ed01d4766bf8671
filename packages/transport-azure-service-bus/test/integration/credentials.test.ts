import { describe, expect, jest, test } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { systemClock, type Transport } from '@litebus/core'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { until } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound, type Arrangement } from '../support/arrange.ts'

const token = { token: 'token', expiresOnTimestamp: Date.now() + 3_600_000 }
const answerTimeoutMs = 20_000
const confirmed = [{ status: 'confirmed' }]

function withCredential(
  { server }: Arrangement,
  getToken: () => Promise<typeof token>,
  clock = systemClock,
): Transport {
  // The SDK writes the host into a connection string, and has no other switch for plain TCP.
  const host = `127.0.0.1:${String(server.port)};UseDevelopmentEmulator=true;Rest=`
  return azureServiceBusTransport({ namespace: { host, credential: { getToken } }, answerTimeoutMs, clock })
}

describe('a connection string', () => {
  test('of one entity reaches its subscriptions and dead letters, and passes a probe', async () => {
    await using arranged = await arrange()
    arranged.server.createTopic('orders', { billing: {} })
    await using transport = azureServiceBusTransport({
      connectionString: `${arranged.server.connectionString()};EntityPath=orders`,
    })
    expect(await transport.publisher.publish([outbound('a', { destination: 'orders' })])).toEqual(confirmed)
    await transport.probe()
    expect(await transport.browser?.browse('orders/Subscriptions/billing', 1)).toHaveLength(1)
    expect(await transport.browser?.browse('orders/Subscriptions/billing/$DeadLetterQueue', 1)).toEqual([])
  })
})

describe('a token credential', () => {
  test('takes the place of a connection string', async () => {
    await using arranged = await arrange()
    await using transport = withCredential(arranged, () => Promise.resolve(token))
    expect(await transport.publisher.publish([outbound('a')])).toEqual(confirmed)
    expect(await transport.browser?.browse('q', 1)).toHaveLength(1)
  })

  test('that has no token is named as the reason', async () => {
    await using arranged = await arrange()
    const error = Object.assign(new Error('hidden'), { name: 'CredentialUnavailableError' })
    await using transport = withCredential(arranged, () => Promise.reject(error))
    await expect(transport.probe('q')).rejects.toThrow('has returned no token')
  })

  test('that is refused by its issuer blames no message', async () => {
    await using arranged = await arrange()
    const error = Object.assign(new Error('invalid_client'), { name: 'AuthenticationError', statusCode: 400 })
    const getToken = jest.fn(() => Promise.resolve(token)).mockRejectedValueOnce(error)
    await using transport = withCredential(arranged, getToken)
    expect(await transport.publisher.publish([outbound('a')])).toMatchObject([{ status: 'unavailable' }])
    expect(await transport.publisher.publish([outbound('a')])).toEqual(confirmed)
  })

  test('that hangs once blocks neither probes nor later publishes', async () => {
    await using arranged = await arrange()
    const hanging = Promise.withResolvers<typeof token>()
    let answer = hanging.promise
    const getToken = jest.fn(() => answer)
    const clock = manualClock()
    await using transport = withCredential(arranged, getToken, clock)
    await Promise.all([
      expect(transport.publisher.publish([outbound('a')])).resolves.toMatchObject([
        { status: 'unavailable' },
      ]),
      expect(transport.probe('q')).rejects.toMatchObject({ code: 'TRANSPORT_UNAVAILABLE' }),
      expect(transport.browser?.browse('q', 1)).rejects.toMatchObject({ code: 'TRANSPORT_UNAVAILABLE' }),
      until(() => getToken.mock.calls.length > 0).then(() => clock.advance(answerTimeoutMs)),
    ])
    answer = Promise.resolve(token)
    expect(await transport.publisher.publish([outbound('a')])).toEqual(confirmed)
    // The SDK's timers for the abandoned calls would keep the process alive.
    hanging.reject(new Error('no token'))
  })
})
