import { isLiteBusError, type Transport } from '@litebus/core'
import {
  adoptLogger,
  brokerUnavailable,
  createTransportConsumer,
  shareAbsence,
  transportInstruments,
  withTimeout,
  withTimeoutOr,
} from '@litebus/core/adapter'
import { amqpCapabilities } from './capabilities.ts'
import { createAmqpConnection } from './connection.ts'
import { createConsumeConnections } from './consume-connections.ts'
import type { AmqpDriverConnection } from './driver.ts'
import { missingDestination, safeText } from './errors.ts'
import { resolveAmqpOptions, type AmqpConnectionRole, type AmqpTransportOptions } from './options.ts'
import { createAmqpPublisher } from './publisher.ts'
import { amqpRunMarks } from './run-marks.ts'
import { onScratchChannel } from './scratch-channel.ts'
import { mayNotLook, readServerClose } from './server-close.ts'
import { checkInternals, secretsOf, virtualHostOf } from './socket.ts'
import { deliveryAttributes, sendAttributes } from './span-attributes.ts'
import { startAmqpSubscription } from './subscription.ts'
import { warnOfIgnoredSettings } from './topology/check-topology.ts'
import { createDeadLetters } from './topology/dead-letters.ts'
import { createDefaultLimit } from './topology/default-limit.ts'
import { waitingPlace } from './topology/delay-queues.ts'
import { amqpServiceTopology } from './topology/service-topology.ts'
import { createTopologyState } from './topology/topology-state.ts'
import { isOrderedQuorum, type AmqpQueue, type AmqpTopology } from './topology/topology.ts'

/**
 * Connects lazily to RabbitMQ or a compatible AMQP 0-9-1 broker, with one connection for publishing and one for
 * consuming. Each reconnects indefinitely after a loss.
 *
 * @throws OptionsError naming every wrong option.
 *
 * @example
 * ```ts
 * import { createBus } from '@litebus/bus'
 * import { defineContract } from '@litebus/core'
 * import { postgresStorage } from '@litebus/storage-postgres'
 * import { amqpTransport } from '@litebus/transport-amqp'
 *
 * const bus = createBus({
 *   service: 'orders',
 *   storage: postgresStorage({ connection: process.env.DATABASE_URL }),
 *   transport: amqpTransport({ url: process.env.AMQP_URL }),
 *   publishes: [defineContract({ name: 'order.placed', version: 1, stream: 'orders' })],
 * })
 * ```
 */
export function amqpTransport(given: AmqpTransportOptions): Transport {
  const options = resolveAmqpOptions(given)
  const { clock, telemetry } = options
  let closing: Promise<void> | undefined

  warnOfIgnoredSettings(options.topology, options.logger)
  const topology = createTopologyState(options)
  const defaultLimit = createDefaultLimit()
  const prepare = (driver: AmqpDriverConnection, role: AmqpConnectionRole): Promise<void> => {
    checkInternals(driver, options.logger)
    defaultLimit.see(driver)
    return topology.apply(driver, role)
  }
  const publishing = createAmqpConnection(options, 'publish', (driver) => prepare(driver, 'publish'))
  const consuming = createAmqpConnection(options, 'consume', (driver) => prepare(driver, 'consume'))
  // Exclusive queues belong to the first connection, so the further ones declare what the publishing one does.
  const ordered = createConsumeConnections(consuming, () =>
    createAmqpConnection(options, 'consume', (driver) => prepare(driver, 'publish')),
  )
  const isOrdered = (source: string): boolean => {
    const queue = queueOf(options.topology, source) ?? options.services.queues.get(source)
    return queue !== undefined && isOrderedQuorum(queue)
  }
  const deadLetters = createDeadLetters({ ...options, problemOf: topology.problemOf })
  const publisher = createAmqpPublisher(options, publishing, topology)
  const requeueCounts = new Map<string, number>()
  const consumer = createTransportConsumer('AMQP', (request, onDelivery) =>
    startAmqpSubscription({
      options,
      connection: isOrdered(request.source) ? ordered.of(request.source) : consuming,
      topology,
      deadLetters,
      defaultLimit,
      requeueCounts,
      request,
      onDelivery,
    }),
  )
  const gauges = [publishing, consuming].map((connection, index) =>
    telemetry.observe(
      transportInstruments.connectionBlocked,
      () => (connection.started ? Number(connection.blocked) : undefined),
      { 'messaging.system': 'rabbitmq', 'litebus.connection': index === 0 ? 'publish' : 'consume' },
    ),
  )

  const shut = async (): Promise<void> => {
    await consumer.close()
    if (publishing.current !== undefined)
      await withTimeoutOr(publisher.idle(), { clock, limitMs: options.closeTimeoutMs }, undefined)
    await Promise.all([publishing.close(), ordered.close()])
    for (const unregister of gauges) unregister()
  }
  const close = (): Promise<void> => (closing ??= shut())

  const transport: Transport = {
    system: 'rabbitmq',
    keepsHeaderTypes: true,
    sendAttributesOf: (_destination, message) => sendAttributes(options.topology, message),
    spanAttributesOf: (_source, delivery) => deliveryAttributes(delivery),
    capabilitiesOf: (destination) => amqpCapabilities(options, destination, { deadLetters, defaultLimit }),
    readerOf: (queue) => JSON.stringify(['rabbitmq', virtualHostOf(options), queue]),
    topologyOf: (service) =>
      amqpServiceTopology(service, { options, connection: publishing, state: topology }),
    publisher,
    consumer,
    scanner: consumer.scanner,
    runMarksOf: (source) => (isOrdered(source) ? amqpRunMarks(source, consuming) : undefined),
    async depthOf(queue) {
      try {
        const { driver } = await consuming.ready()
        const asked = onScratchChannel(driver, (channel) => channel.checkQueue(queue))
        const { messageCount, consumerCount } = await withTimeout(asked, {
          clock,
          limitMs: options.connectTimeoutMs,
        })
        return { ready: messageCount, consumers: consumerCount }
      } catch {
        return undefined
      }
    },
    async probe(destination, { delayMs, onlyConsumes = false } = {}) {
      const connection = onlyConsumes ? consuming : publishing
      const { driver } = await connection.ready()
      if (connection.blocked)
        throw brokerUnavailable('the broker does not accept publishes', 'the connection is blocked')
      if (consuming.started) await consuming.ready()
      const names = destination === undefined ? [] : placesOf(options.topology, destination, delayMs)
      let asked = ''
      try {
        await topology.ask(driver, names)
        const problem = topology.problemOf(names)
        if (problem !== undefined) throw problem
        const limits = { clock, limitMs: options.connectTimeoutMs }
        if (names.length === 0) await withTimeout(probeDestination(driver, undefined), limits)
        for (asked of names) await withTimeout(probeDestination(driver, asked), limits)
        await deadLetters.lookAgain(driver, queueOf(options.topology, destination))
      } catch (error) {
        if (isLiteBusError(error)) throw error
        if (readServerClose(error).code === 404) throw missingDestination(asked)
        throw brokerUnavailable('the broker does not answer', safeText(error, secretsOf(options)), error)
      }
    },
    close,
    [Symbol.asyncDispose]: close,
    adoptLogger(logger) {
      adoptLogger(options.logger, logger)
    },
  }
  shareAbsence(options, [transport])
  return transport
}

function queueOf(topology: AmqpTopology, destination: string | undefined): AmqpQueue | undefined {
  return topology.queues?.find(({ name }) => name === destination)
}

/** The names that a publish depends on: the destination and its delay queue, if any. */
function placesOf(topology: AmqpTopology, destination: string, delayMs = 0): readonly string[] {
  const place = waitingPlace(topology, { destination, delayMs })
  return place === undefined || place === destination ? [destination] : [destination, place]
}

/** Checks for a queue, then for an exchange of that name. Without a name, only checks that a channel opens. */
async function probeDestination(
  driver: AmqpDriverConnection,
  destination: string | undefined,
): Promise<void> {
  if (destination === undefined) {
    await onScratchChannel(driver, () => Promise.resolve())
    return
  }
  try {
    await onScratchChannel(driver, (channel) => channel.checkQueue(destination))
  } catch (error) {
    const close = readServerClose(error)
    if (mayNotLook(close) || close.isExclusive) return
    if (!close.queueMissing) throw error
    await onScratchChannel(driver, (channel) => channel.checkExchange(destination))
  }
}
