import { expect, it } from '@jest/globals'
import type { Transport } from '@litebus/core'
import { brokerPlace, createRedrive, memoryAudit, type Redrive } from '@litebus/redrive'
import { arrange } from '../../../../packages/transport-azure-service-bus/test/support/arrange.ts'

const failure = { deadLetterReason: 'Closed', deadLetterErrorDescription: '' }

function redriveOf(transport: Transport, source = 'q/$DeadLetterQueue'): Redrive {
  return createRedrive({
    places: [brokerPlace({ transport, source, name: 'dead', principal: 'operator' })],
    audit: memoryAudit(),
    credentials: { application: ['orders'] },
  })
}

it('redrives a dead letter into its session, although the queue is not declared', async () => {
  await using arranged = await arrange({ requiresSession: true })
  await arranged.client.createSender('q').sendMessages({ messageId: 'a', body: 1, sessionId: 'c7' })
  const session = await arranged.client.acceptSession('q', 'c7')
  for (const message of await session.receiveMessages(1)) await session.deadLetterMessage(message, failure)
  const redrive = redriveOf(arranged.transport)
  const approval = { approver: 'a', reason: 'b', scope: ['dead'], expiresAt: new Date(Date.now() + 600_000) }
  const { groups } = await redrive.execute(await redrive.plan(), { approval, watchMs: 0 })
  expect(groups).toMatchObject([{ moved: 1 }])
  expect(await session.receiveMessages(1)).toMatchObject([{ sessionId: 'c7' }])
})

it('lists a dead letter that is still marked as scheduled, after a throttled peek', async () => {
  await using arranged = await arrange()
  await arranged.client.createSender('q').sendMessages({
    body: 1,
    bodyType: 'data',
    properties: { messageId: 'a' },
    messageAnnotations: { 'x-opt-message-state': 2 },
  })
  const receiver = arranged.client.createReceiver('q')
  for (const message of await receiver.receiveMessages(1)) await receiver.deadLetterMessage(message, failure)
  arranged.server.faults.refusePeeks.push('com.microsoft:server-busy')
  expect(await redriveOf(arranged.transport).list()).toHaveLength(1)
})

it('knows the origin of a forwarded dead letter', async () => {
  await using arranged = await arrange()
  await arranged.client.createSender('q').sendMessages({
    body: 1,
    bodyType: 'data',
    properties: { messageId: 'a' },
    messageAnnotations: { 'x-opt-deadletter-source': 'orders' },
  })
  expect(await redriveOf(arranged.transport, 'q').list()).toMatchObject([{ origin: 'orders' }])
})
