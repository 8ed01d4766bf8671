import { TopologyMismatchError } from '@litebus/core'
import type { AmqpDriverChannel, AmqpDriverConnection } from '../driver.ts'
import { refusalByLoss } from '../connection-loss.ts'
import { onScratchChannel } from '../scratch-channel.ts'
import { mayNotLook, readServerClose, type ServerClose } from '../server-close.ts'
import { declareQueue } from './declare-queue.ts'
import { allQueues } from './delay-queues.ts'
import {
  bindingDefaults,
  exchangeDefaults,
  type AmqpBinding,
  type AmqpExchange,
  type AmqpTopology,
} from './topology.ts'

/** Declarations that the broker refused, by queue or exchange. */
export type TopologyProblems = ReadonlyMap<string, TopologyMismatchError>

/**
 * Marks a queue or exchange that belongs to another service. It is declared so that the services can start in any order. If
 * the user may not configure it, it only has to exist.
 */
export const ofOtherService: unique symbol = Symbol('ofOtherService')

/** Selects the part of a topology to apply. */
export interface TopologyPart {
  /** Applies only the queues and exchanges with these names. */
  readonly only?: ReadonlySet<string>
  /** Skips the queues and exchanges with these names. */
  readonly without: TopologyProblems
  /** Skips exclusive queues, which belong to the other connection. */
  readonly withoutExclusive: boolean
  /** The broker answered a declaration by closing the connection. */
  readonly onRefusedByLoss: (name: string, problem: TopologyMismatchError) => void
}

/**
 * Declares or verifies each part of the topology separately, so that one mismatch does not hide or block the others.
 */
export async function applyTopology(
  driver: AmqpDriverConnection,
  topology: AmqpTopology,
  { only, without, withoutExclusive, onRefusedByLoss }: TopologyPart,
): Promise<TopologyProblems> {
  const problems = new Map<string, TopologyMismatchError>()
  const isSelected = (name: string): boolean => (only === undefined || only.has(name)) && !without.has(name)
  const isForeign = (name: string | undefined): boolean =>
    withoutExclusive && topology.queues?.find((queue) => queue.name === name)?.exclusive === true
  type Work = (channel: AmqpDriverChannel) => Promise<unknown>
  /** If the broker refuses even the check, a missing object shows when it is bound or published to. */
  const mayExist = (check: Work): Promise<boolean> =>
    onScratchChannel(driver, check).then(
      () => true,
      (error: unknown) => {
        const close = readServerClose(error)
        if (close.code === undefined) throw error
        return mayNotLook(close)
      },
    )
  const onChannel = (work: Work) => () => onScratchChannel(driver, work)
  const attempt = async (name: string, work: () => Promise<unknown>, checkIfForbidden?: Work) => {
    try {
      await work()
    } catch (error) {
      const close = readServerClose(error)
      const refusal = refusalByLoss(error)
      if (refusal !== undefined) onRefusedByLoss(name, explainRefusal(name, refusal, error))
      // Without a reply code it is the connection that failed, not the declaration.
      if (close.code === undefined) throw error
      if (topology.mode === 'verify' && mayNotLook(close)) return
      if (close.isForbidden && checkIfForbidden !== undefined && (await mayExist(checkIfForbidden))) return
      if (!problems.has(name)) problems.set(name, explainRefusal(name, close, error))
    }
  }
  const provide = (
    object: { readonly name: string },
    declare: () => Promise<unknown>,
    check: Work,
  ): Promise<void> =>
    topology.mode === 'verify'
      ? attempt(object.name, onChannel(check))
      : attempt(object.name, declare, ofOtherService in object ? check : undefined)
  for (const exchange of (topology.exchanges ?? []).filter(({ name }) => isSelected(name))) {
    await provide(
      exchange,
      onChannel((channel) => assertExchange(channel, exchange)),
      (channel) => channel.checkExchange(exchange.name),
    )
  }
  for (const queue of allQueues(topology).filter(({ name }) => isSelected(name) && !isForeign(name))) {
    await provide(
      queue,
      () => declareQueue(driver, queue),
      (channel) => channel.checkQueue(queue.name),
    )
  }
  if (topology.mode === 'verify') return problems
  for (const binding of (topology.bindings ?? []).filter(
    ({ exchange, queue }) => isSelected(exchange) && !without.has(queue ?? '') && !isForeign(queue),
  )) {
    await attempt(
      binding.exchange,
      onChannel((channel) => bind(channel, binding)),
    )
  }
  return problems
}

/**
 * The exchanges and bindings that route to a queue. Deleting the queue removes them or leaves them without a target.
 */
export function waysTo({ exchanges = [], bindings = [] }: AmqpTopology, queue: string): AmqpTopology {
  const ways = new Set(bindings.filter((binding) => binding.queue === queue))
  const passed = new Set([...ways].map(({ exchange }) => exchange))
  // Set iteration also visits entries added meanwhile, each only once.
  for (const target of passed) {
    for (const binding of bindings.filter(({ toExchange }) => toExchange === target)) {
      ways.add(binding)
      passed.add(binding.exchange)
    }
  }
  return { exchanges: exchanges.filter(({ name }) => passed.has(name)), bindings: [...ways] }
}

function assertExchange(channel: AmqpDriverChannel, exchange: AmqpExchange): Promise<unknown> {
  return channel.assertExchange(exchange.name, exchange.type ?? exchangeDefaults.type, {
    durable: exchange.durable ?? exchangeDefaults.durable,
    autoDelete: exchange.autoDelete ?? exchangeDefaults.autoDelete,
    internal: exchange.internal ?? exchangeDefaults.internal,
    arguments: {
      ...exchange.arguments,
      ...(exchange.alternateExchange === undefined
        ? {}
        : { 'alternate-exchange': exchange.alternateExchange }),
    },
  })
}

function bind(channel: AmqpDriverChannel, binding: AmqpBinding): Promise<unknown> {
  const { exchange, queue, toExchange, routingKey = bindingDefaults.routingKey } = binding
  const args = { ...binding.arguments }
  return queue === undefined
    ? channel.bindExchange(toExchange ?? '', exchange, routingKey, args)
    : channel.bindQueue(queue, exchange, routingKey, args)
}

const inequivalence =
  /inequivalent arg '(?<name>[^']+)' for (?<kind>\w+) .* in vhost '[^']*': received (?<declared>.+) but current is (?<current>.+)$/su

/** Says what was declared, what the broker holds, and what to do. */
export function explainRefusal(name: string, close: ServerClose, cause: unknown): TopologyMismatchError {
  const found = inequivalence.exec(close.text)?.groups
  if (found !== undefined) {
    return new TopologyMismatchError(
      `expected ${found['kind'] ?? 'queue'} ${name} to have ${found['name'] ?? 'an argument'} ${found['declared'] ?? ''} ` +
        `as declared here, found ${found['current'] ?? ''} at the broker; align the declaration, or delete it at the broker and let it be declared again`,
      { cause },
    )
  }
  const advice =
    close.code === 403
      ? 'grant the user permission to configure it, or use topology.mode verify'
      : (close.code ?? 0) >= 500
        ? 'this makes the broker close the connection, so the declaration is skipped for a few minutes; ' +
          'correct it, or check the broker log'
        : 'declare it in topology, or create it at the broker'
  return new TopologyMismatchError(
    `expected the broker to accept the declaration of ${name}, found: ${close.text}; ${advice}`,
    { cause },
  )
}
