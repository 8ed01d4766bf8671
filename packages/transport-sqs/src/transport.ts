import { isLiteBusError, TransportClosedError, type Transport } from '@litebus/core'
import { adoptLogger, createTransportConsumer, withTimeoutOr } from '@litebus/core/adapter'
import { createSqsCalls } from './calls.ts'
import { sqsCapabilities } from './capabilities.ts'
import { readFault, unavailable } from './errors.ts'
import { resolveSqsOptions, type SqsTransportOptions } from './options.ts'
import { createSqsPublisher } from './publisher.ts'
import { createQueues } from './queues.ts'
import { sqsServiceTopology } from './services/service-topology.ts'
import { isTopic, topicPrefix } from './sns-calls.ts'
import { createSqsSubscription } from './subscription.ts'

/**
 * Connects to Amazon SQS. Destinations and sources are names of queues, or their URLs.
 *
 * @throws OptionsError naming every wrong option.
 */
export function sqsTransport(given: SqsTransportOptions = {}): Transport {
  const options = resolveSqsOptions(given)
  const { clock, closeTimeoutMs } = options
  const calls = createSqsCalls(options)
  const queues = createQueues(options, calls)
  const closed = new AbortController()
  const leftOver = new Set<Promise<unknown>>()
  let closing: Promise<void> | undefined

  const afterwards = (work: Promise<unknown>): void => {
    const ending = work.finally(() => leftOver.delete(ending))
    leftOver.add(ending)
  }
  const consumer = createTransportConsumer('SQS', (request, onDelivery) =>
    createSqsSubscription({
      options,
      calls,
      queues,
      request,
      onDelivery,
      afterwards,
      closedSignal: closed.signal,
    }),
  )
  const shut = async (): Promise<void> => {
    await consumer.close()
    await withTimeoutOr(Promise.all(leftOver), { clock, limitMs: closeTimeoutMs }, undefined)
    closed.abort()
    calls.close()
  }
  const close = (): Promise<void> => (closing ??= shut())

  return {
    system: 'aws_sqs',
    sendAttributesOf: (destination) =>
      isTopic(destination)
        ? {
            'messaging.system': 'aws.sns',
            'messaging.destination.name': destination.slice(topicPrefix.length),
          }
        : {},
    keepsHeaderTypes: true,
    capabilitiesOf: (destination) => sqsCapabilities(options, destination, queues.known(destination)),
    topologyOf: (service) => sqsServiceTopology(service, calls, clock),
    publisher: createSqsPublisher({
      options,
      calls,
      queues,
      isClosed: () => closing !== undefined,
      closedSignal: closed.signal,
    }),
    consumer,
    async estimateDepth(source) {
      const names = ['ApproximateNumberOfMessages', 'ApproximateNumberOfMessagesNotVisible'] as const
      try {
        const counts = await calls.attributesOf((await queues.find(source)).url, [...names])
        return names.reduce((sum, name) => sum + Number(counts[name] ?? 0), 0)
      } catch {
        return undefined
      }
    },
    async probe(destination) {
      if (consumer.closed) throw new TransportClosedError('the SQS transport was closed by its owner')
      // Every request needs a queue or an extra permission, so look up a dummy name: "not found" is a response too.
      try {
        await queues.find(destination ?? 'litebus-probe', { fresh: true })
      } catch (error) {
        if (destination === undefined && isAnswer(error)) return
        if (isLiteBusError(error)) throw error
        throw unavailable('SQS cannot be used', readFault(error), error)
      }
    },
    close,
    [Symbol.asyncDispose]: close,
    adoptLogger(logger) {
      adoptLogger(options.logger, logger)
    },
  }
}

function isAnswer(error: unknown): boolean {
  return isLiteBusError(error, 'TOPOLOGY_MISMATCH') || readFault(error).code.startsWith('AccessDenied')
}
