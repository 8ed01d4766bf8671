import {
  ArgumentError,
  MessageContractNotRegisteredError,
  uuidV7,
  type BusContext,
  type HandlerContext,
  type MessageContract,
  type SendMessage,
  type SendReceipt,
  type StoredMessage,
} from '@litebus/core'
import {
  createMessageWriter,
  encodeMessage,
  isolateLogger,
  isolateTelemetry,
  toCaller,
  type MessageWriter,
  type ServiceRoute,
  type ServiceTopology,
} from '@litebus/core/adapter'
import { createLogThrottle, defaultMaxMessageBytes, streamTopic } from '@litebus/core/internal'
import { batchSlot, type Slotted } from './write-rounds.ts'
import { pick, type OutgoingMessage, type SendMiddleware } from '../bus-options.ts'
import { hasDelay, withVisibility } from './delay.ts'
import { distinct, type BusPlan } from '../plan.ts'
import { inboxWithSagaKeys } from '../features/sagas/sagas.ts'
import type { Subscriptions } from '../subscriptions/subscriptions.ts'

/** The outbox group of events and commands. Relays that know no streams do not lease it. */
export const serviceGroup = 'service'
const receiverTopic = 'service:'

/** The route of a stored event or command. Its topic names it, so that any release of the service can publish it. */
export function serviceRouteOf(
  { topic = '', contractName }: Pick<StoredMessage, 'topic' | 'contractName'>,
  topology: ServiceTopology,
): ServiceRoute {
  return topic.startsWith(streamTopic)
    ? topology.eventRoute(topic.slice(streamTopic.length), contractName)
    : topology.commandRoute(topic.slice(receiverTopic.length))
}

/** The largest body for a topic, or 0 for no limit. One that the broker refuses would block its key as a dead letter. */
function maxBytesOf<TTransaction>(topic: string, { options, topology }: BusPlan<TTransaction>): number {
  const { transport, maxMessageBytes = defaultMaxMessageBytes } = options
  const route = topology && serviceRouteOf({ topic, contractName: '' }, topology)
  const ofBroker = route && transport?.capabilitiesOf(route.destination).maxMessageBytes
  if (ofBroker === undefined || !Number.isSafeInteger(ofBroker)) return maxMessageBytes
  return maxMessageBytes === 0 ? ofBroker : Math.min(maxMessageBytes, ofBroker)
}

/** Stores an outgoing message. */
export type Write<TTransaction> = (outgoing: Slotted<OutgoingMessage<TTransaction>>) => Promise<SendReceipt>

/** Creates the write of a bus: it passes the middleware, and goes to the inbox or the outbox as the plan says. */
export function createWrite<TTransaction>(
  plan: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
): Write<TTransaction> {
  return withSendMiddleware(plan.options.sendMiddleware, createRoutedWrite(plan, subscriptions))
}

/** Wraps a write in middleware, the first outermost. */
export function withSendMiddleware<TTransaction>(
  list: readonly SendMiddleware<TTransaction>[],
  last: Write<TTransaction>,
): Write<TTransaction> {
  return list.reduceRight<Write<TTransaction>>(
    (write, middleware) => async (outgoing) => {
      const { options } = outgoing
      let inner: Promise<SendReceipt> | undefined
      const receipt = (await middleware(outgoing, (more = {}) => {
        const headers = more.headers === undefined ? {} : { headers: { ...options.headers, ...more.headers } }
        inner = write({ ...outgoing, options: { ...options, ...more, ...headers } })
        inner.catch(() => undefined)
        return inner
      })) as SendReceipt | undefined
      const result = receipt ?? inner
      if (result !== undefined) return result
      throw new ArgumentError(
        'expected send middleware to return next(), found that it did not call it; nothing was written',
      )
    },
    last,
  )
}

function createRoutedWrite<TTransaction>(
  plan: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
): Write<TTransaction> {
  const { options, storage, jobs, commands, routed } = plan
  const { publishes, transport } = options
  const { groupsOf, lineageOf } = subscriptions
  const store = createStore(plan)
  // Even a bus with one group reads them once: its handlers may have moved there.
  const refresh: Subscriptions['refresh'] = (transaction) =>
    plan.sharesSubscriptions || !subscriptions.isLoaded ? subscriptions.refresh(transaction) : undefined
  const settings = pick(
    options,
    'requireTransaction',
    'strictPayloads',
    'maxMessageBytes',
    'encryption',
    'logger',
    'telemetry',
  )
  const inbox = createMessageWriter('inbox', {
    ...settings,
    store: inboxWithSagaKeys(plan),
    contracts: distinct([...jobs, ...publishes]),
    groupsOf,
    lineageOf,
    refresh,
  })
  const outbox = (
    contracts: typeof jobs,
    more?: { readonly group: string; readonly maxMessageBytes: number },
  ): MessageWriter<TTransaction> =>
    createMessageWriter('outbox', {
      ...settings,
      ...more,
      store: storage.outbox,
      contracts: distinct(contracts),
    })

  const throttle = createLogThrottle(options.clock, Number.POSITIVE_INFINITY)
  const transactionOf = ({ options: { transaction, from } }: OutgoingMessage<TTransaction>): unknown => {
    const inherited = (from as Partial<HandlerContext<object>> | undefined)?.transaction
    return (
      transaction ??
      (inherited && storage.inbox.ownsTransaction?.(inherited) === true ? inherited : undefined)
    )
  }
  const local: Write<TTransaction> = async (outgoing) => {
    const hasReceiver = (): boolean => outgoing.kind === 'send' || groupsOf(outgoing.contract.name).length > 0
    if (!hasReceiver()) await refresh(transactionOf(outgoing))
    if (hasReceiver()) return store(inbox, outgoing)
    await encodeMessage(outgoing.contract, outgoing.message)
    const { name: contractName } = outgoing.contract
    if (options.handlers.length === 0 && throttle(contractName) > 0)
      isolateLogger(options.logger).warn(
        'an event has no subscriber in this service, and reaches no other service without a transport',
        { contractName },
      )
    return { id: outgoing.options.messageId ?? uuidV7(), outcome: 'sent' }
  }
  const writes = {
    send: new Map<string, Write<TTransaction>>(),
    publish: new Map<string, Write<TTransaction>>(),
  }
  // With a broker, an event that is only sent to the own handlers would silently miss its other subscribers.
  for (const { name, stream } of jobs)
    if (transport === undefined || stream === undefined) writes.send.set(name, local)
  if (transport === undefined) for (const { name } of [...jobs, ...publishes]) writes.publish.set(name, local)
  else {
    const plain = outbox(routed)
    const writers = new Map<number, MessageWriter<TTransaction>>()
    const to = (topic: string): Write<TTransaction> => {
      const maxMessageBytes = maxBytesOf(topic, plan)
      const named =
        writers.get(maxMessageBytes) ??
        outbox([...commands, ...publishes], { group: serviceGroup, maxMessageBytes })
      writers.set(maxMessageBytes, named)
      return async (outgoing) => {
        refuseTopic(outgoing)
        return store(named, { ...outgoing, options: { ...outgoing.options, topic } })
      }
    }
    for (const { name } of routed) writes.send.set(name, (outgoing) => store(plain, outgoing))
    for (const { name, receiver = '' } of commands) writes.send.set(name, to(receiverTopic + receiver))
    for (const { name, stream = '' } of publishes) writes.publish.set(name, to(streamTopic + stream))
  }
  return async (outgoing) => {
    const { kind } = outgoing
    const name = (outgoing.contract as Partial<MessageContract<unknown>> | null | undefined)?.name
    // The writer reports a value that is not a contract.
    if (typeof name !== 'string') return store(inbox, outgoing)
    const write = writes[kind === 'publish' ? kind : 'send'].get(name)
    if (write !== undefined) return write(outgoing)
    throw notSendable(outgoing, publishes)
  }
}

/** For events and commands, whose topic is their route. */
export function refuseTopic({ contract, options }: OutgoingMessage): void {
  if ('topic' in options)
    throw new ArgumentError(
      `expected no topic for ${contract.name}, found one; its contract says where it goes`,
    )
}

/** The error for a contract that a bus cannot send or publish. */
export function notSendable(
  { kind, contract: { name, stream } }: Pick<OutgoingMessage, 'kind' | 'contract'>,
  publishes: readonly MessageContract<unknown>[],
): Error {
  let remedy = 'list it in sends, or add its handler'
  if (kind === 'publish') remedy = 'list it in publishes'
  else if (publishes.some((event) => event.name === name)) remedy = 'call publish'
  else if (stream !== undefined) remedy = 'list the event in publishes, and call publish'
  return new MessageContractNotRegisteredError(
    `expected a registered contract, found ${name}, which this bus does not ${kind}; ${remedy}`,
  )
}

/** Creates the last step of a write: it gives a message to a writer, alone or with the others of its batch. */
export function createStore<TTransaction>({
  options: { clock, telemetry },
}: BusPlan<TTransaction>): (
  writer: MessageWriter<TTransaction>,
  outgoing: Slotted<OutgoingMessage<TTransaction>>,
) => Promise<SendReceipt> {
  const isolated = telemetry && isolateTelemetry(telemetry)
  return async (writer, outgoing) => {
    const { contract, message, options, [batchSlot]: slot } = outgoing
    // A batch is written outside of the span that middleware has started for this message.
    const trace = slot && (options.trace ?? isolated?.currentTrace?.())
    const { receipt, status } = await (slot === undefined
      ? writer.writeOne(contract, message, options)
      : slot(writer, { ...outgoing, options: { ...options, ...(trace && { trace }) } }, clock))
    return { id: receipt.id, outcome: status === 'inserted' ? 'sent' : 'alreadySent' }
  }
}

/** Takes the slot out of the options, which middleware may reuse for a message of its own. */
function liftSlot<TTransaction>(
  outgoing: OutgoingMessage<TTransaction>,
): Slotted<OutgoingMessage<TTransaction>> {
  const given = Object(outgoing.options) as Slotted<typeof outgoing.options>
  if (given[batchSlot] === undefined) return outgoing
  const { [batchSlot]: slot, ...options } = given
  return { ...outgoing, options, [batchSlot]: slot }
}

/** `send` and `publish` of a bus or, with `from`, of a handler's context. */
export function sendersOf<TTransaction>(
  write: Write<TTransaction>,
  from?: HandlerContext<TTransaction>,
): Pick<BusContext<TTransaction>, 'send' | 'publish'> {
  const writeDelayed: Write<TTransaction> = async (outgoing) =>
    write({ ...outgoing, options: withVisibility(outgoing.options) })
  const method =
    (kind: OutgoingMessage['kind']): SendMessage<TTransaction> =>
    (contract, message, options = {}) =>
      toCaller(
        (hasDelay(options) ? writeDelayed : write)(
          liftSlot({ kind, contract, message, options: from === undefined ? options : { from, ...options } }),
        ),
      )
  return { send: method('send'), publish: method('publish') }
}
