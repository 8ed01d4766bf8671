import { ServiceBusClient, type ServiceBusReceivedMessage } from '@azure/service-bus'
import { describe, expect, jest, test } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { startServiceBus } from '../../../../integration-tests/support/services/servicebus/start-service-bus.ts'
import {
  completeOnLink,
  forgetSettlements,
  isLinkOpen,
  watchConnection,
  withAttachHandlers,
} from '../../src/sdk-internals.ts'

const manual = { maxAutoLockRenewalDurationInMs: 0 }

/** A server with a message in each of two queues, and a client that watches its connection. */
async function arrange() {
  const resources = new AsyncDisposableStack()
  const server = resources.use(await startServiceBus())
  server.createQueue('q')
  server.createQueue('sessions', { requiresSession: true })
  const client = new ServiceBusClient(server.connectionString(), { retryOptions: { maxRetries: 0 } })
  resources.defer(() => client.close())
  const ended = new AbortController()
  let losses = 0
  watchConnection(client, { logger: silentLogger, ended: ended.signal, onDisconnected: () => (losses += 1) })
  await client.createSender('q').sendMessages({ body: 1 })
  return {
    server,
    client,
    ended,
    losses: () => losses,
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  }
}

/** Subscribes and resolves with the first message. */
function first(client: ServiceBusClient, attached: string[]) {
  const receiver = client.createReceiver('q', manual)
  const { promise, resolve } = Promise.withResolvers<ServiceBusReceivedMessage>()
  const note = (what: string) => (): Promise<void> => {
    attached.push(what)
    return Promise.resolve()
  }
  receiver.subscribe(
    withAttachHandlers(
      {
        processMessage(message) {
          resolve(message)
          return Promise.resolve()
        },
        processError: () => Promise.resolve(),
      },
      { preInitialize: note('before'), postInitialize: note('after') },
    ),
    { autoCompleteMessages: false },
  )
  return { receiver, message: promise }
}

describe('internals of the installed SDK version', () => {
  test('report the loss of a connection, and of the link that delivered a message', async () => {
    await using arranged = await arrange()
    const attached: string[] = []
    const message = await first(arranged.client, attached).message
    expect(isLinkOpen(message)).toBe(true)
    expect(attached).toEqual(['before', 'after'])
    arranged.server.cutConnections()
    await eventually(
      () => {
        expect(arranged.losses()).toBeGreaterThan(0)
        expect(isLinkOpen(message)).toBe(false)
        // The SDK reattaches automatically, and reports that nowhere else.
        expect(attached).toEqual(['before', 'after', 'before', 'after'])
      },
      { expectation: 'the loss to be told' },
    )
  })

  test('end the wait for a session', async () => {
    await using arranged = await arrange()
    const before = arranged.server.operations.attaches
    const accepting = arranged.client.acceptNextSession('sessions')
    const refused = accepting.catch((error: unknown) => error)
    await eventually(
      () => {
        expect(arranged.server.operations.attaches).toBeGreaterThan(before)
      },
      { expectation: 'a session to be asked for' },
    )
    arranged.ended.abort()
    expect(await refused).toMatchObject({ name: 'AbortError' })
  })

  test('expose the timers of unanswered settlements', async () => {
    await using arranged = await arrange()
    const { receiver, message } = first(arranged.client, [])
    arranged.server.faults.loseDispositions = 1
    receiver.completeMessage(await message).catch(() => undefined)
    const { _streamingReceiver: link } = receiver as unknown as {
      readonly _streamingReceiver: {
        readonly _deliveryDispositionMap: ReadonlyMap<number, { readonly timer: NodeJS.Timeout }>
      }
    }
    const timers = [...link._deliveryDispositionMap.values()].map(({ timer }) => timer)
    expect(timers).toHaveLength(1)
    forgetSettlements(receiver)
    expect(timers[0]).toMatchObject({ _destroyed: true })
  })

  test('complete a message on its link, and leave a second settlement to the public call', async () => {
    await using arranged = await arrange()
    const { receiver, message } = first(arranged.client, [])
    const publicCall = jest.spyOn(receiver, 'completeMessage')
    await completeOnLink(receiver, await message)
    expect(arranged.server.counts('q')).toEqual({ ready: 0, locked: 0, scheduled: 0 })
    expect(publicCall).not.toHaveBeenCalled()
    await expect(completeOnLink(receiver, await message)).rejects.toThrow('already settled')
  })

  test('expose the socket of an open connection', async () => {
    await using arranged = await arrange()
    const { _connectionContext: context } = arranged.client as unknown as {
      readonly _connectionContext: {
        readonly connection: { readonly _connection: { readonly socket: { setNoDelay: unknown } } }
      }
    }
    expect(typeof context.connection._connection.socket.setNoDelay).toBe('function')
  })
})
