import type { ServiceBusReceivedMessage } from '@azure/service-bus'
import { isLiteBusError, type Transport } from '@litebus/core'
import {
  adoptLogger,
  createTransportConsumer,
  type Delivery,
  type SettlementResult,
} from '@litebus/core/adapter'
import { maxBatchBytes, serviceBusCapabilities } from './capabilities.ts'
import { createServiceBusConnection } from './connection.ts'
import { readDelivery } from './delivery-facts.ts'
import { isReadOnlyPath, subscriptionOf } from './entity-path.ts'
import { codeOf, isRefusal, tooSmall, unusable } from './errors.ts'
import {
  resolveServiceBusOptions,
  type AzureServiceBusTransportOptions,
  type ServiceBusEntity,
} from './options.ts'
import { createServiceBusPublisher } from './publisher.ts'
import { serviceBusServiceTopology } from './service-topology.ts'
import { peek } from './source-intake.ts'
import { createServiceBusSubscription } from './subscription.ts'

/**
 * Connects to Azure Service Bus when it is first used. Names are the paths of the service: a queue, a topic,
 * `topic/Subscriptions/name`, and `…/$DeadLetterQueue` appended to a queue or subscription.
 *
 * @throws OptionsError naming every wrong option.
 */
export function azureServiceBusTransport(given: AzureServiceBusTransportOptions): Transport {
  const resolved = resolveServiceBusOptions(given)
  const options = { ...resolved, entities: [...resolved.entities] }
  /** Adds or updates an entity of a service. Settings in the option `entities` take precedence. */
  const declare = (entity: ServiceBusEntity): void => {
    const index = options.entities.findIndex(({ name }) => name.toLowerCase() === entity.name.toLowerCase())
    options.entities[index < 0 ? options.entities.length : index] = { ...entity, ...resolved.entities[index] }
  }
  // Separate connections, so that publishing and consuming do not block each other.
  const consuming = createServiceBusConnection(options)
  // A partitioned entity needs 15 s of a send's timeout to fail over to another partition.
  const isPartitioned = options.entities.some(({ partitioned }) => partitioned === true)
  const sendTimeoutMs = Math.max(options.answerTimeoutMs, isPartitioned ? options.publishTimeoutMs : 0)
  const publishing = createServiceBusConnection(options, sendTimeoutMs)
  const consumer = createTransportConsumer('Service Bus', (request, onDelivery) =>
    createServiceBusSubscription({ options, connection: consuming, request, onDelivery }),
  )
  let host: string | undefined
  let closing: Promise<void> | undefined
  const shut = async (): Promise<void> => {
    await consumer.close()
    await Promise.all([publishing.close(), consuming.close()])
  }
  const close = (): Promise<void> => (closing ??= shut())

  /** Probes with the Send right, and falls back to Listen. */
  const probeEntity = async (path: string): Promise<void> => {
    if (!isReadOnlyPath(path)) {
      const generation = publishing.current()
      const sender = generation.client.createSender(path)
      try {
        const { maxSizeInBytes } = await generation.answerTo(
          sender.createMessageBatch({ abortSignal: generation.lost }),
        )
        if (maxSizeInBytes < Math.min(options.maxMessageBytes, maxBatchBytes))
          throw tooSmall(path, maxSizeInBytes, options.maxMessageBytes)
        return
      } catch (error) {
        // For a namespace probe, a refusal already shows that the service responds.
        if (codeOf(error) !== 'UnauthorizedAccess' || path === nobodysPath) throw error
      } finally {
        sender.close().catch(() => undefined)
      }
    }
    await peek(consuming.current(), path, 1)
  }

  return {
    system: 'servicebus',
    keepsHeaderTypes: true,
    capabilitiesOf: (path) => serviceBusCapabilities(options, path),
    readerOf: (path) =>
      JSON.stringify(['servicebus', consuming.current().client.fullyQualifiedNamespace, path.toLowerCase()]),
    spanAttributesOf(source, { deliveryCount = 1 }) {
      host ??= consuming.current().client.fullyQualifiedNamespace.replace(/:\d+$/u, '')
      const subscription = subscriptionOf(source)
      return {
        'server.address': host,
        'messaging.servicebus.message.delivery_count': deliveryCount,
        ...(subscription === undefined ? {} : { 'messaging.destination.subscription.name': subscription }),
      }
    },
    topologyOf: (service) => ({
      ...serviceBusServiceTopology(service, resolved, declare),
      address: () => consuming.current().client.fullyQualifiedNamespace,
    }),
    publisher: createServiceBusPublisher(options, publishing),
    consumer,
    browser: {
      async browse(source, limit, { onDelivery, ...options } = {}) {
        const shown = (message: ServiceBusReceivedMessage): Delivery => ({
          ...readDelivery(message, source),
          ...untaken,
        })
        const onMessage = (message: ServiceBusReceivedMessage): void => onDelivery?.(shown(message))
        const how = {
          ...options,
          onlyActive: true,
          retryClock: resolved.clock,
          ...(onDelivery === undefined ? {} : { onMessage }),
        }
        const found = await peek(consuming.current(), source, limit, how).catch((error: unknown) => {
          throw unusable(source, error)
        })
        return found.map(shown)
      },
    },
    async probe(destination) {
      const generation = publishing.current()
      try {
        await probeEntity(destination ?? nobodysPath)
      } catch (error) {
        if (isLiteBusError(error)) throw error
        const code = codeOf(error) ?? ''
        const hasAnswered = ['MessagingEntityNotFound', 'UnauthorizedAccess'].includes(code)
        if (!isRefusal(error)) generation.end()
        if (destination !== undefined || !hasAnswered) throw unusable(destination ?? 'the namespace', error)
      }
    },
    close,
    [Symbol.asyncDispose]: close,
    adoptLogger(logger) {
      adoptLogger(resolved.logger, logger)
    },
  }
}

/** Entity name for probing the namespace: every request needs a name, but the entity need not exist. */
const nobodysPath = 'litebus-probe'

const revoked = (): Promise<SettlementResult> => Promise.resolve('revoked')

/** Peeked messages cannot be settled. */
const untaken = { accept: revoked, returnToQueue: revoked, discard: revoked }
