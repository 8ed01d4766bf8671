import { isLiteBusError, type Logger, type TopologyMismatchError } from '@litebus/core'
import type { AmqpDriverConnection } from '../driver.ts'
import { missingDeadLetterTarget } from '../errors.ts'
import { onScratchChannel } from '../scratch-channel.ts'
import { readServerClose } from '../server-close.ts'
import { applyTopology, waysTo, type TopologyProblems } from './apply-topology.ts'
import { deadLetterTargets } from './dead-letter-targets.ts'
import { deadLetterDefaults, hasLengthLimit, type AmqpQueue, type AmqpTopology } from './topology.ts'

/** Tracks whether a queue's discarded messages are lost: the broker silently drops dead letters that it cannot route. */
export interface DeadLetters {
  /**
   * Whether the queue's dead letters have a target: by the declaration until the broker was checked, then by the last
   * check.
   */
  areKept(queue: AmqpQueue | undefined): boolean
  /**
   * Whether the queue's dead-letter target is neither known to keep messages nor known to be missing: it is bound
   * elsewhere, may not be inspected, or rejects messages when it is full.
   */
  areUnverified(queue: AmqpQueue | undefined): boolean
  /**
   * Checks that this queue's dead-letter targets exist, and declares or verifies the routes to them.
   *
   * @throws TopologyMismatchError when none of them exists, or their exchange does not.
   */
  look(driver: AmqpDriverConnection, queue: AmqpQueue | undefined): Promise<void>
  /** Like `look`, but only refreshes {@link DeadLetters.areKept}; a missing target is not an error. */
  lookAgain(driver: AmqpDriverConnection, queue: AmqpQueue | undefined): Promise<void>
}

/** Dependencies and settings. */
export interface DeadLettersOptions {
  /** What is declared. */
  readonly topology: AmqpTopology
  /** The broker's refusal of a declaration with one of these names, if any. */
  readonly problemOf: (names: readonly string[]) => TopologyMismatchError | undefined
  /** Where log lines go. */
  readonly logger: Logger
}

/** `exclusive`: the queue exists, but only the connection that declared it may bind it. */
type Sight = 'there' | 'exclusive' | 'missing' | 'unseen'

/** Creates the tracker; no target has been checked yet. */
export function createDeadLetters({ topology, problemOf, logger }: DeadLettersOptions): DeadLetters {
  const seen = new Map<string, Sight>()
  /** Queues without known targets whose dead-letter exchange does not exist. */
  const withoutExchange = new Set<string>()
  /** Checks in progress, shared because many deliveries may be discarded at once. */
  const looks = new Map<string, Promise<void>>()

  const lookFor = async (driver: AmqpDriverConnection, target: string): Promise<Sight> => {
    try {
      await onScratchChannel(driver, (channel) => channel.checkQueue(target))
      return 'there'
    } catch (error) {
      const close = readServerClose(error)
      if (close.isExclusive) return 'exclusive'
      if (close.queueMissing) return 'missing'
      if (close.code === undefined) throw error
      logger.warn('the dead-letter queue cannot be checked, so it does not count as a dead-letter target', {
        target,
        code: close.code,
        reason: close.text,
      })
      return 'unseen'
    }
  }
  /** Bindings are deleted with their queue or exchange, and are not restored when it is recreated. */
  const renewWaysTo = (driver: AmqpDriverConnection, target: string): Promise<TopologyProblems> => {
    const ways = { ...topology, ...waysTo(topology, target), queues: [] }
    const passed = (ways.bindings ?? []).map(({ exchange }) => exchange)
    return applyTopology(driver, ways, {
      only: new Set(passed.filter((name) => problemOf([name]) === undefined)),
      without: new Map(),
      withoutExclusive: false,
      onRefusedByLoss: () => undefined,
    })
  }
  const lookForAny = async (driver: AmqpDriverConnection, queue: AmqpQueue): Promise<void> => {
    const { exchange = deadLetterDefaults.exchange } = queue.deadLetter ?? {}
    const targets = deadLetterTargets(topology, queue)
    if (targets.length === 0 && exchange !== '') {
      if (await isMissingExchange(driver, exchange)) withoutExchange.add(queue.name)
      else withoutExchange.delete(queue.name)
    }
    let blocked: TopologyMismatchError | undefined
    for (const target of targets) {
      const sight = await lookFor(driver, target)
      const isRouted = sight === 'there' && exchange !== ''
      const problem = isRouted ? (await renewWaysTo(driver, target)).get(exchange) : undefined
      blocked ??= problem
      seen.set(target, problem === undefined ? sight : 'missing')
    }
    if (targets.length > 0 && targets.every((target) => seen.get(target) === 'missing'))
      throw blocked ?? missingDeadLetterTarget(queue.name, targets)
  }
  const look: DeadLetters['look'] = (driver, queue) => {
    if (queue?.deadLetter === undefined || isAtLeastOnce(queue)) return Promise.resolve()
    const underWay = looks.get(queue.name)
    if (underWay !== undefined) return underWay
    const look = lookForAny(driver, queue).finally(() => looks.delete(queue.name))
    looks.set(queue.name, look)
    return look
  }
  const areKept: DeadLetters['areKept'] = (queue) => {
    if (queue?.deadLetter === undefined) return false
    const { exchange = deadLetterDefaults.exchange } = queue.deadLetter
    // The source queue keeps a dead letter until a target has accepted it.
    if (isAtLeastOnce(queue)) return true
    if (problemOf([exchange]) !== undefined) return false
    return deadLetterTargets(topology, queue).some(
      (target) => isThere(seen.get(target)) && !refusesWhenFull(topology, target),
    )
  }
  return {
    areKept,
    areUnverified(queue) {
      if (queue?.deadLetter === undefined || areKept(queue)) return false
      const { exchange = deadLetterDefaults.exchange } = queue.deadLetter
      if (problemOf([exchange]) !== undefined || withoutExchange.has(queue.name)) return false
      const targets = deadLetterTargets(topology, queue)
      return targets.length === 0 ? exchange !== '' : targets.some((target) => seen.get(target) !== 'missing')
    },
    async lookAgain(driver, queue) {
      try {
        await look(driver, queue)
      } catch (error) {
        if (!isLiteBusError(error)) throw error
      }
    },
    look,
  }
}

/** With any other overflow, the broker silently dead-letters at most once. */
function isAtLeastOnce({ deadLetter, overflow }: AmqpQueue): boolean {
  return deadLetter?.strategy === 'at-least-once' && overflow === 'reject-publish'
}

function isMissingExchange(driver: AmqpDriverConnection, exchange: string): Promise<boolean> {
  return onScratchChannel(driver, (channel) => channel.checkExchange(exchange)).then(
    () => false,
    (error: unknown) => readServerClose(error).code === 404,
  )
}

function isThere(sight: Sight = 'there'): boolean {
  return sight === 'there' || sight === 'exclusive'
}

/**
 * A dead letter refused by a full queue is silently dropped. Observed on 3.10: a quorum queue accepts them beyond its
 * limit.
 */
function refusesWhenFull({ queues = [] }: AmqpTopology, target: string): boolean {
  const queue = queues.find(({ name }) => name === target)
  return queue?.kind === 'classic' && queue.overflow === 'reject-publish' && hasLengthLimit(queue)
}
