import { describe, expect, test } from '@jest/globals'
import { until } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound } from '../support/arrange.ts'

describe('a connection that the service closes', () => {
  test.each([undefined, 'amqp:internal-error', 'amqp:connection:forced'])(
    'with the error %s is replaced, for publishing and for receiving',
    async (condition) => {
      // No timeout may be what notices the close.
      const never = 600_000
      await using arranged = await arrange(
        {},
        { answerTimeoutMs: never, publishTimeoutMs: never, watchMs: never },
      )
      const { server, transport } = arranged
      const { deliveries } = await arranged.receive('q', {}, (delivery) => void delivery.accept())
      const hasArrived = (id: string) => deliveries.some(({ message }) => message.messageId === id)
      await transport.publisher.publish([outbound('before')])
      await until(() => hasArrived('before'))

      const { attaches } = server.operations
      server.closeConnections(condition)
      await until(() => server.operations.attaches > attaches, { expectation: 'a new link' })
      await until(async () => {
        const [outcome] = await transport.publisher.publish([outbound('after')])
        return outcome?.status === 'confirmed'
      })
      await until(() => hasArrived('after'))
      expect(server.counts('q/$DeadLetterQueue').ready).toBe(0)
    },
  )
})

describe('a refused link', () => {
  const waits = [{ status: 'rejected', failure: { code: 'BROKER_REFUSED' } }]

  test.each(['amqp:not-allowed', 'amqp:link:message-size-exceeded'])(
    'blames no message for %s',
    async (condition) => {
      await using arranged = await arrange()
      const { server, transport } = arranged
      server.faults.refusedEntities.set('q', condition)
      expect(await transport.publisher.publish([outbound('a')])).toMatchObject(waits)
      server.faults.refusedEntities.clear()
      expect(await transport.publisher.publish([outbound('a')])).toEqual([{ status: 'confirmed' }])
    },
  )
})
