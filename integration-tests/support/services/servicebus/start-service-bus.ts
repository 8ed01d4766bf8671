import { once } from 'node:events'
import type { AddressInfo, Socket } from 'node:net'
import rhea, {
  type Connection,
  type Delivery,
  type EventContext,
  type Message,
  type Receiver,
  type Sender,
} from 'rhea'
import { serveAdministration, type AdministrationOptions } from './administration.ts'
import { createAuthorization, type Authorization } from './authorization.ts'
import type { Entity, EntityClock, EntityCounts, EntityOptions, SettlementKind } from './entity.ts'
import { isNext, noFaults, type ServiceBusFaults, type ServiceBusOperations } from './faults.ts'
import { manage } from './management.ts'
import { createNamespace, type TopicSubscription } from './namespace.ts'
import { createReceivingLinks } from './receiving-links.ts'
import { amqpError, refuse, internalsOf, messagesOf, scheduledAt, sizeOf, type Fields } from './wire.ts'

export interface ServiceBusServerOptions extends AdministrationOptions {
  /** Most bytes of one message or batch. @defaultValue 262 144, as in the standard tier */
  readonly maxMessageBytes?: number
  /** Times locks, scheduled messages and duplicate detection. @defaultValue real time */
  readonly clock?: EntityClock
}

/**
 * The rules and the AMQP dialect of Azure Service Bus, for tests on machines without Docker. It has what the SDK needs, on
 * a port of the loopback interface, and misbehaves on demand. Messages live in memory.
 */
export interface ServiceBusServer extends AsyncDisposable {
  readonly port: number
  readonly faults: ServiceBusFaults
  readonly operations: ServiceBusOperations
  /** For the SDK, with any key name. */
  connectionString(keyName?: string): string
  createQueue(name: string, options?: EntityOptions): void
  createTopic(name: string, subscriptions: Readonly<Record<string, TopicSubscription>>): void
  /** Deletes the messages of a queue that are not locked. */
  purge(name: string): void
  /** Deletes a queue or topic; its links are told. */
  remove(name: string): void
  /** Messages of a queue, a subscription or a sub-queue, by its path. */
  counts(path: string): EntityCounts
  /** When the first lock of a message or session of a source expires; infinity if nothing is locked. */
  nextLockExpiry(path: string): number
  /** Destroys the connections that are open now. */
  cutConnections(): void
  /**
   * Closes the connections that are open now, without ending their links first. The error of a close is optional
   * (AMQP 1.0, part 2, section 2.7.9).
   */
  closeConnections(condition?: string): void
  /** Ends the links that receive, of one source where it is named; connections stay. */
  endReceivers(path?: string): void
}

const managementSuffix = /\/?\$management$/i

/** Not `systemClock`: the server also runs in a process of its own, where the packages may not be built. */
const realTime: EntityClock = {
  now: () => Date.now(),
  schedule(delayMs, callback) {
    const timer = setTimeout(callback, delayMs)
    return {
      cancel() {
        clearTimeout(timer)
      },
    }
  },
}

export async function startServiceBus(options: ServiceBusServerOptions = {}): Promise<ServiceBusServer> {
  const { maxMessageBytes = 262_144, clock = realTime } = options
  const namespace = createNamespace(clock)
  const faults = noFaults()
  const operations: ServiceBusOperations = {
    attaches: 0,
    missing: 0,
    sends: 0,
    dispositions: 0,
    management: 0,
  }
  const authorizations = new WeakMap<Connection, Authorization>()
  /** Links on which requests of `$cbs` and `$management` are answered, by the name that a request gives. */
  const replyLinks = new WeakMap<Connection, Map<string, Sender>>()
  const connections = new Set<Connection>()
  const later = (act: () => void): void => {
    if (faults.answerDelayMs === 0) act()
    else setTimeout(act, faults.answerDelayMs).unref()
  }
  const links = createReceivingLinks({ faults, operations, later })
  const container = rhea.create_container({ id: 'service-bus', max_frame_size: 65_536 })
  ;(container.sasl_server_mechanisms as { enable_anonymous(): void }).enable_anonymous()

  const authorizationOf = (connection: Connection): Authorization => {
    const known = authorizations.get(connection) ?? createAuthorization(options.keys)
    authorizations.set(connection, known)
    return known
  }
  /** Why a link may not be opened, if so. */
  const refusalOf = (link: Sender | Receiver, path: string, right: 'Send' | 'Listen') => {
    operations.attaches += 1
    const refused = faults.refusedEntities.get(path)
    if (refused !== undefined) return amqpError(refused, 'The entity cannot be used now.')
    if (!authorizationOf(link.connection).allows(path, right)) {
      const text = `Unauthorized access. '${right}' claim(s) are required to perform this operation.`
      return amqpError('amqp:unauthorized-access', text)
    }
    if ((right === 'Send' ? namespace.target(path) : namespace.source(path)) !== undefined) return undefined
    operations.missing += 1
    return amqpError('amqp:not-found', `The messaging entity 'sb://127.0.0.1/${path}' could not be found.`)
  }
  const answer = (connection: Connection, request: Message, properties: Fields, body?: Fields): void => {
    const link = replyLinks.get(connection)?.get(request.reply_to ?? '')
    const reply = { correlation_id: request.message_id, application_properties: properties, body }
    link?.send(reply as Message)
  }
  const statusOf = (status: number): unknown =>
    (rhea.types as unknown as { readonly wrap_int: (value: number) => unknown }).wrap_int(status)

  const onRequest = (connection: Connection, path: string, request: Message): void => {
    if (path === '$cbs') {
      const status = authorizationOf(connection).put(request) ? 202 : 401
      answer(connection, request, { 'status-code': statusOf(status), 'status-description': 'token' })
      return
    }
    operations.management += 1
    const entity = path.replace(managementSuffix, '')
    const { operation } = request.application_properties as { readonly operation: string }
    const refusal = operation.endsWith('peek-message') ? faults.refusePeeks.shift() : undefined
    const refuses =
      refusal !== undefined || (operation.endsWith('renew-lock') && isNext(faults, 'refuseRenewals'))
    const managed = { source: namespace.source(entity), target: namespace.target(entity) }
    const { status, description, condition, body } = refuses
      ? {
          status: 500,
          description: 'The server was unable to process the request.',
          condition: refusal,
          body: {},
        }
      : manage(managed, operation, (request.body ?? {}) as Fields)
    const properties: Record<string, unknown> = {
      statusCode: statusOf(status),
      statusDescription: description,
    }
    if (condition !== undefined) properties.errorCondition = condition
    later(() => {
      answer(connection, request, properties, body)
    })
  }
  const onSend = (path: string, received: Message, delivery: Delivery): void => {
    operations.sends += 1
    if (isNext(faults, 'throttleSends')) {
      refuse(delivery, amqpError('com.microsoft:server-busy', 'The server is busy. Error 50009.'))
      return
    }
    if (sizeOf(received) > maxMessageBytes) {
      const text = `The received message exceeds the limit of ${String(maxMessageBytes)} bytes currently allowed.`
      refuse(delivery, amqpError('amqp:link:message-size-exceeded', text))
      return
    }
    const target = namespace.target(path)
    const messages = messagesOf(received, delivery.format)
    if (target === undefined)
      refuse(delivery, amqpError('amqp:not-found', 'The messaging entity could not be found.'))
    else if (faults.fullEntities.has(path))
      refuse(delivery, amqpError('amqp:resource-limit-exceeded', 'The entity is full.'))
    else if (target.requiresSession && messages.some(({ group_id: session }) => session == undefined)) {
      const text = 'The SessionId was not set on a message, and it cannot be sent to the entity.'
      refuse(delivery, amqpError('amqp:not-allowed', text))
    } else {
      for (const message of messages) target.enqueue(message, scheduledAt(message))
      if (!isNext(faults, 'loseSendAnswers'))
        later(() => {
          delivery.accept()
        })
    }
  }

  container.on('connection_open', ({ connection }: EventContext) => connections.add(connection))
  const forget = ({ connection }: { readonly connection: Connection }): void => {
    connections.delete(connection)
    links.detachAll(connection)
  }
  for (const event of ['disconnected', 'connection_close']) container.on(event, forget)
  for (const event of ['error', 'protocol_error', 'connection_error']) container.on(event, () => undefined)

  // A link by which a client receives is a sender here, and the other way round.
  container.on('sender_open', ({ sender, connection }: EventContext & { readonly sender: Sender }) => {
    const path = sender.source.address
    if (path === '$cbs' || managementSuffix.test(path)) {
      const known = replyLinks.get(connection) ?? new Map<string, Sender>()
      replyLinks.set(connection, known.set(sender.name, sender).set(sender.target.address, sender))
      sender.set_source(sender.source)
      sender.set_target(sender.target)
      return
    }
    const refusal = refusalOf(sender, path, 'Listen')
    const entity = namespace.source(path)
    if (refusal !== undefined || entity === undefined) sender.close(refusal)
    else links.attach(sender, entity)
  })
  container.on('sender_close', ({ sender }: { readonly sender: Sender }) => {
    links.detach(sender)
  })
  container.on('sender_flow', ({ sender }: { readonly sender: Sender }) => {
    links.serve(sender)
  })
  container.on('sender_draining', ({ sender }: { readonly sender: Sender }) => {
    const answerDrain = (): void => {
      // rhea does not answer a drain request when no credit is left, so give it one credit to drain.
      const link = internalsOf(sender)
      if (link.credit === 0) link.credit = 1
      sender.set_drained(true)
      ;(sender.connection as unknown as { _register(): void })._register()
    }
    // Send the available messages before answering the drain.
    if (faults.drainDelayMs === 0) setImmediate(answerDrain)
    else setTimeout(answerDrain, faults.drainDelayMs).unref()
  })
  const onOutcome = (event: string, how: SettlementKind): void => {
    container.on(event, ({ sender, delivery }: { readonly sender: Sender; readonly delivery: Delivery }) => {
      links.settle(sender, delivery, how)
    })
  }
  onOutcome('accepted', 'complete')
  onOutcome('rejected', 'deadLetter')
  onOutcome('modified', 'abandon')
  onOutcome('released', 'abandon')

  container.on('receiver_open', ({ receiver }: { readonly receiver: Receiver }) => {
    const path = receiver.target.address
    const entity = path.replace(managementSuffix, '')
    receiver.set_target(receiver.target)
    receiver.set_source(receiver.source)
    if (path !== '$cbs') {
      const isManagement = entity !== path
      const isReadable = isManagement && namespace.source(entity) !== undefined
      const refusal = refusalOf(receiver, entity, isReadable ? 'Listen' : 'Send')
      if (refusal !== undefined) {
        receiver.close(refusal)
        return
      }
      internalsOf(receiver).local.attach.max_message_size = maxMessageBytes
    }
    receiver.add_credit(1000)
  })
  container.on('message', ({ connection, receiver, message, delivery }: Required<EventContext>) => {
    const path = receiver.target.address
    receiver.add_credit(1)
    if (path !== '$cbs' && !managementSuffix.test(path)) {
      onSend(path, message, delivery)
      return
    }
    delivery.accept()
    onRequest(connection, path, message)
  })

  const server = container.listen({
    port: 0,
    host: '127.0.0.1',
    tcp_no_delay: true,
    receiver_options: { autoaccept: false, credit_window: 0 },
    sender_options: { treat_modified_as_released: false },
    session_buffer_size: { outgoing: 16_384, incoming: 16_384 },
  } as Parameters<typeof container.listen>[0])
  const closeAdministration = serveAdministration(server, namespace, options)
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const cutConnections = (): void => {
    for (const connection of [...connections]) {
      // Without an error rhea would not notice what happens on its own side, and keep its timers.
      ;(connection as unknown as { readonly socket: Socket }).socket.destroy(new Error('cut by the test'))
    }
  }
  const sourceAt = (path: string): Entity => {
    const entity = namespace.source(path)
    if (entity === undefined)
      throw new Error(`expected an entity ${path} at the Service Bus of the test, found none`)
    return entity
  }

  return {
    port,
    faults,
    operations,
    connectionString: (keyName = 'all') =>
      `Endpoint=sb://127.0.0.1:${String(port)};SharedAccessKeyName=${keyName};SharedAccessKey=unused;UseDevelopmentEmulator=true`,
    createQueue(name, queue) {
      namespace.createQueue(name, queue)
    },
    createTopic(name, subscriptions) {
      namespace.createTopic(name, subscriptions)
    },
    purge(name) {
      while (namespace.source(name)?.takeAndDelete() !== undefined);
    },
    remove(name) {
      for (const entity of namespace.remove(name))
        links.end(
          'amqp:not-found',
          `The messaging entity 'sb://127.0.0.1/${name}' could not be found.`,
          entity,
        )
    },
    counts: (path) => sourceAt(path).counts,
    nextLockExpiry: (path) => sourceAt(path).nextLockExpiry,
    cutConnections,
    closeConnections(condition) {
      for (const connection of connections) {
        links.detachAll(connection)
        connection.close(
          condition === undefined ? undefined : amqpError(condition, 'The connection was closed.'),
        )
      }
    },
    endReceivers(path) {
      const entity = path === undefined ? undefined : namespace.source(path)
      links.end('amqp:link:detach-forced', 'The link is force detached by the broker.', entity)
    },
    async [Symbol.asyncDispose]() {
      const closed = once(server, 'close')
      server.close()
      closeAdministration()
      cutConnections()
      namespace.close()
      await closed
    },
  }
}
