import { isLiteBusError, OptionsError, type TopologyMismatchError } from '@litebus/core'
import {
  brokerUnavailable,
  missingPermission,
  missingResource,
  serviceLayout,
  serviceNames,
  withTimeout,
  type Finding,
  type ServiceDescription,
  type ServiceLayout,
  type ServiceTopology,
  type TopologyResource,
} from '@litebus/core/adapter'
import type { AmqpConnection } from '../connection.ts'
import type { AmqpDriverConnection } from '../driver.ts'
import { safeText } from '../errors.ts'
import type { ResolvedAmqpOptions } from '../options.ts'
import { readServerClose } from '../server-close.ts'
import { addressOf } from '../socket.ts'
import { secretsOf } from '../socket.ts'
import { applyTopology, ofOtherService } from './apply-topology.ts'
import { createQueueCheck } from './queue-check.ts'
import { createReaderCount } from './reader-count.ts'
import { removeResource } from './remove-resource.ts'
import { streamMarks } from './stream-marks.ts'
import type { TopologyState } from './topology-state.ts'
import { queueArguments, unreachedLimit, type AmqpQueue, type AmqpTopology } from './topology.ts'

type Declarations = Required<Omit<AmqpTopology, 'mode'>>

interface ServiceTopologySetup {
  readonly options: ResolvedAmqpOptions
  readonly connection: AmqpConnection
  readonly state: Pick<TopologyState, 'keep' | 'forget' | 'recreated'>
}

const maxRoutingKeyLength = 255
const foreign = { [ofOtherService]: true }

/** A topic exchange per stream, and an ordered quorum queue with a dead-letter queue per source. */
export function amqpServiceTopology(
  description: ServiceDescription,
  { options, connection, state }: ServiceTopologySetup,
): ServiceTopology {
  const layout = serviceLayout(description)
  const declarations = declarationsOf(layout)
  const resources = resourcesOf(declarations)
  if (resources.some(({ name }) => name.startsWith('amq.')))
    throw new OptionsError('amqpTransport', [
      'expected a service or stream name that RabbitMQ does not reserve, found amq; rename it',
    ])
  for (const queue of declarations.queues) options.services.queues.set(queue.name, queue)

  const ofOthers = declarations.queues.filter((queue) => ofOtherService in queue).map(({ name }) => name)
  // The bus restores the rest, after it has recorded the loss.
  const ofSources = {
    exchanges: layout.subscriptions.map(({ stream }) => ({ name: stream, ...foreign })),
    queues: declarations.queues.filter(({ name }) => !ofOthers.includes(name)),
    bindings: declarations.bindings,
  }

  const countReaders = createReaderCount()
  const checkQueues = createQueueCheck(layout, options.clock)
  let found: readonly Finding[] = []
  let wasApplied = false

  const onBroker = async <T>(work: (driver: AmqpDriverConnection) => Promise<T>): Promise<T> => {
    const { driver } = await connection.ready()
    if (connection.blocked) throw brokerUnavailable('the broker does not answer', 'the connection is blocked')
    const limits = { clock: options.clock, limitMs: options.connectTimeoutMs * resources.length }
    return withTimeout(work(driver), limits).catch((error: unknown) => {
      if (isLiteBusError(error)) throw error
      throw brokerUnavailable('the broker does not answer', safeText(error, secretsOf(options)), error)
    })
  }
  const run = async (mode: 'assert' | 'verify', objects: AmqpTopology = declarations): Promise<void> => {
    if (resources.length === 0) return
    const problems = await onBroker((driver) =>
      applyTopology(
        driver,
        { ...objects, mode },
        {
          without: new Map(),
          withoutExclusive: false,
          onRefusedByLoss(_name, problem) {
            throw problem
          },
        },
      ),
    )
    // The settings of a command queue are up to its receiver.
    const problem = [...problems].find(
      ([name, { cause }]) => !(ofOthers.includes(name) && readServerClose(cause).inequivalent),
    )
    if (problem !== undefined) throw explain(...problem, mode)
    if (mode === 'verify') return
    wasApplied = true
    state.keep(ofSources)
  }
  return {
    ...layout.paths,
    resources,
    address: () => addressOf(options),
    eventRoute(stream, contractName) {
      const destination = serviceNames.stream(stream)
      options.services.streams.add(destination)
      // Services bind with `#`: the routing key is only for other consumers.
      return { destination, routingKey: contractName.slice(0, maxRoutingKeyLength) }
    },
    apply: () => run('assert'),
    async verify() {
      await run('verify')
      // The next call reports an outage or a missing queue.
      if (declarations.queues.length > 0) found = await onBroker(checkQueues).catch(() => found)
    },
    remove(resource) {
      state.forget(resource.name)
      return onBroker((driver) => removeResource(driver, resource))
    },
    findings: () => [...state.recreated.findings(), ...found],
    takeRecreated: () =>
      state.recreated.take(
        [...layout.paths.eventSources, ...layout.commandQueues].flatMap((name) => [name, `${name}.dead`]),
      ),
    ...streamMarks(description.service, onBroker),
    rebind: () => run('assert', { bindings: declarations.bindings }),
    connection: () => connection.current ?? Symbol('disconnected'),
    countReaders: (source, stopping) =>
      onBroker((driver) => countReaders(driver, source, wasApplied, stopping)),
  }
}

function declarationsOf({ streams, subscriptions, commandQueues, paths }: ServiceLayout): Declarations {
  const isSubscribed = (name: string): boolean => subscriptions.some(({ stream }) => stream === name)
  const queuesOf = (name: string): AmqpQueue[] => [
    // With the default limit of RabbitMQ 4, listing the dead letters twenty times would delete them.
    { name: `${name}.dead`, deliveryLimit: unreachedLimit },
    {
      name,
      ordered: true,
      overflow: 'reject-publish',
      deadLetter: { routingKey: `${name}.dead`, strategy: 'at-least-once' },
    },
  ]
  return {
    exchanges: streams.map((name) => ({ name, ...(isSubscribed(name) && foreign) })),
    queues: [
      ...paths.eventSources.flatMap(queuesOf),
      ...commandQueues.flatMap((name) =>
        queuesOf(name).map((queue) => ({ ...queue, ...(name !== paths.commandSource && foreign) })),
      ),
    ],
    bindings: subscriptions.map(({ name, stream }) => ({ exchange: stream, queue: name, routingKey: '#' })),
  }
}

/** The settings have the names of a RabbitMQ definitions file. */
function resourcesOf({ exchanges, queues, bindings }: Declarations): TopologyResource[] {
  return [
    ...exchanges.map(({ name }) => ({ kind: 'exchange', name, settings: { type: 'topic', durable: true } })),
    ...queues.map((queue) => ({
      kind: 'queue',
      name: queue.name,
      settings: { durable: true, arguments: queueArguments(queue) },
    })),
    ...bindings.map(({ exchange, queue = '', routingKey }) => ({
      kind: 'binding',
      name: queue,
      settings: { source: exchange, destination: queue, destination_type: 'queue', routing_key: routingKey },
    })),
  ]
}

function explain(name: string, problem: TopologyMismatchError, mode: 'assert' | 'verify'): Error {
  const { code, text, queueMissing, exchange } = readServerClose(problem.cause)
  if (code === 403)
    return missingPermission(
      'configure (to bind: read on the exchange, write on the queue; to dead-letter: read on the queue, write on amq.default)',
      `${name} (${text})`,
    )
  if (code !== 404) return problem
  if (mode === 'verify' && (queueMissing || exchange !== undefined))
    return missingResource({ kind: queueMissing ? 'queue' : 'exchange', name })
  // The node of the queue is down, or another instance is still creating it.
  return brokerUnavailable(`${name} is not available`, text, problem.cause)
}
