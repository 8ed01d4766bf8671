import {
  ArgumentError,
  MessageContractNotRegisteredError,
  uuidV7,
  type MessageContract,
  type StoredMessage,
} from '@litebus/core'
import {
  encodeMessage,
  isolateLogger,
  publishedName,
  receiverTopic,
  type ServiceRoute,
  type ServiceTopology,
  type WriterOptions,
} from '@litebus/core/adapter'
import { createLogThrottle, defaultMaxMessageBytes, streamTopic } from '@litebus/core/internal'
import type { OutgoingMessage } from '../bus-options.ts'
import type { BusPlan } from '../plan.ts'
import type { Subscriptions } from '../subscriptions/subscriptions.ts'
import { createAppend } from './append.ts'
import type { Route, Write } from './steps.ts'

/** The outbox group of events and commands. Relays that know no streams do not lease it. */
export const serviceGroup = 'service'

/** The route of a stored event or command. Its topic names it, so that any release of the service can publish it. */
export function serviceRouteOf(
  message: Pick<StoredMessage, 'topic' | 'contractName' | 'replayTo'>,
  topology: ServiceTopology,
): ServiceRoute {
  const { topic = '' } = message
  return topic.startsWith(streamTopic)
    ? topology.eventRoute(topic.slice(streamTopic.length), publishedName(message))
    : topology.commandRoute(topic.slice(receiverTopic.length))
}

/** The largest body for a topic, or 0 for no limit. One that the broker refuses would block its key as a dead letter. */
export function maxBytesOf<TTransaction>(
  topic: string,
  { options, topology }: BusPlan<TTransaction>,
): number {
  const { transport, maxMessageBytes = defaultMaxMessageBytes } = options
  const route = topology && serviceRouteOf({ topic, contractName: '' }, topology)
  const ofBroker = route && transport?.capabilitiesOf(route.destination).maxMessageBytes
  if (ofBroker === undefined || !Number.isSafeInteger(ofBroker)) return maxMessageBytes
  return maxMessageBytes === 0 ? ofBroker : Math.min(maxMessageBytes, ofBroker)
}

/** Creates the routing table of a bus: each contract goes to the inbox or the outbox, as the plan says. */
export function createRoute<TTransaction>(
  plan: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
  inbox: WriterOptions<TTransaction>['store'],
): Route<TTransaction> {
  const { options, storage, local, commands, routed } = plan
  const { publishes, transport } = options
  const toInbox = inboxWrites(plan, subscriptions, inbox)
  const sends = new Map<string, Write<TTransaction>>()
  const events = new Map<string, Write<TTransaction>>()
  // With a broker, an event that is only sent to the own handlers would silently miss its other subscribers.
  for (const { name, stream } of local)
    if (transport === undefined || stream === undefined) sends.set(name, toInbox.send)
  if (transport === undefined)
    for (const { name } of [...local, ...publishes]) events.set(name, toInbox.publish)
  else {
    const toOutbox = createAppend('outbox', options, { store: storage.outbox, contracts: routed })
    const toTopic = topicWrites(plan)
    for (const { name } of routed) sends.set(name, toOutbox)
    for (const { name, receiver = '' } of commands) sends.set(name, toTopic(receiverTopic + receiver))
    for (const { name, stream = '' } of publishes) events.set(name, toTopic(streamTopic + stream))
  }
  return (outgoing) => {
    const name = (outgoing.contract as Partial<MessageContract<unknown>> | null | undefined)?.name
    // The writer reports a value that is not a contract.
    if (typeof name !== 'string') return toInbox.send
    const write = (outgoing.kind === 'publish' ? events : sends).get(name)
    if (write === undefined) throw notSendable(outgoing, publishes)
    return write
  }
}

/** The writes for the service's own handlers: one row per subscribed group. */
function inboxWrites<TTransaction>(
  { options, storage, local, sharesSubscriptions }: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
  store: WriterOptions<TTransaction>['store'],
): Record<'send' | 'publish', Write<TTransaction>> {
  const { groupsOf, lineageOf } = subscriptions
  // Even a bus with one group reads them once: its handlers may have moved there.
  const refresh: Subscriptions['refresh'] = (transaction) =>
    sharesSubscriptions || !subscriptions.isLoaded ? subscriptions.refresh(transaction) : undefined
  const contracts = [...local, ...options.publishes]
  const append = createAppend('inbox', options, { store, contracts, groupsOf, lineageOf, refresh })
  const once = createLogThrottle(options.clock, Number.POSITIVE_INFINITY)
  return {
    send: append,
    async publish(outgoing) {
      const { name: contractName } = outgoing.contract
      if (groupsOf(contractName).length === 0) await refresh(storage.transactionOf(outgoing.options))
      if (groupsOf(contractName).length > 0) return append(outgoing)
      await encodeMessage(outgoing.contract, outgoing.message)
      if (options.handlers.length === 0 && once(contractName) > 0)
        isolateLogger(options.logger).warn(
          'an event has no subscriber in this service, and reaches no other service without a transport',
          { contractName },
        )
      return { id: outgoing.options.messageId ?? uuidV7(), outcome: 'sent' }
    },
  }
}

/** The writes of events and commands. Topics with the same size limit share a writer. */
function topicWrites<TTransaction>(plan: BusPlan<TTransaction>): (topic: string) => Write<TTransaction> {
  const { options, storage, commands } = plan
  const target = {
    store: storage.outbox,
    contracts: [...commands, ...options.publishes],
    group: serviceGroup,
  }
  const appends = new Map<number, Write<TTransaction>>()
  return (topic) => {
    const maxMessageBytes = maxBytesOf(topic, plan)
    const append =
      appends.get(maxMessageBytes) ?? createAppend('outbox', options, { ...target, maxMessageBytes })
    appends.set(maxMessageBytes, append)
    return (outgoing) => {
      refuseTopic(outgoing)
      return append({ ...outgoing, options: { ...outgoing.options, topic } })
    }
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
