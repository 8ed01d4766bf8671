import type { Clock, StoredMessage, Telemetry } from '@litebus/core'
import {
  deploymentDelayMs,
  transportInstruments,
  type GivenUpLog,
  type GroupsOf,
  type MessageAppender,
  type NewMessage,
} from '@litebus/core/adapter'
import { copyForGroup } from '@litebus/core/internal'
import type { DispatchOutcome } from '@litebus/processing'

/** Decides on a stored message whose contract or version has no handler in this process. */
export type UnknownContractPolicy = (
  message: StoredMessage,
  error: unknown,
) => DispatchOutcome | Promise<DispatchOutcome>

interface UnknownContractOptions {
  readonly store: MessageAppender<never>
  readonly forwardTo: GroupsOf | undefined
  readonly isIgnored: (contractName: string) => boolean
  /** Age at which the message becomes a dead letter, in milliseconds. */
  readonly waitMs: number
  readonly clock: Clock
  readonly givenUp: GivenUpLog
  readonly telemetry: Telemetry
}

/**
 * A delayed or redriven message can be old when it is first leased. So a process dead-letters a contract only this long
 * after it first met it, which outlasts a rolling deployment.
 */
const rolloutMs = 5 * 60_000
/** Contract names come from publishers, so their number is limited. */
const maxContracts = 1000

const failure = { category: 'CONFIGURATION', code: 'CONTRACT_NOT_REGISTERED' } as const
const remedy =
  'deploy a handler for this contract, or list it in ignore; later messages of its ordering key wait'

/**
 * Forwards messages that belong to other groups, completes ignored ones, releases the rest for an instance that knows
 * them, and dead-letters them in the end.
 */
export function createUnknownContractPolicy(options: UnknownContractOptions): UnknownContractPolicy {
  const { store, forwardTo, isIgnored, waitMs, clock, givenUp, telemetry } = options
  const firstMetAt = new Map<string, number>()

  const isRolloutOver = (contract: string): boolean => {
    const now = clock.monotonic()
    if (!firstMetAt.has(contract) && firstMetAt.size < maxContracts) firstMetAt.set(contract, now)
    return now - (firstMetAt.get(contract) ?? Number.NEGATIVE_INFINITY) >= Math.min(rolloutMs, waitMs)
  }
  return (message, error) => {
    const { id: messageId, contractName, contractVersion, createdAt } = message
    const groups = forwardTo?.(contractName) ?? []
    if (groups.length > 0)
      return store
        .append(groups.map((group) => copyForGroup(asNew(message), group)))
        .then(() => ({ kind: 'succeeded' }))
    if (isIgnored(contractName)) {
      telemetry.count(transportInstruments.ignored, 1, { 'messaging.destination.name': 'inbox' })
      return { kind: 'succeeded' }
    }
    const now = clock.now()
    if (isRolloutOver(`${contractName} ${String(contractVersion)}`) && now - createdAt.getTime() >= waitMs)
      return { kind: 'rejected', failure, error }
    const fields = { contractName, contractVersion, remedy }
    givenUp.report({ ...failure, as: 'skipped', messageId, place: 'inbox', fields })
    return { kind: 'unavailable', delayMs: deploymentDelayMs(createdAt, now), needsOtherInstance: true }
  }
}

/** The message from which the copies are derived. The id of a group's row is taken, so that gets a new one. */
function asNew({ group, idempotencyKey: key, ...message }: StoredMessage): NewMessage {
  if (group !== undefined) return { ...message, id: copyForGroup(message, group).id }
  return key === undefined ? message : { ...message, idempotency: { key } }
}
