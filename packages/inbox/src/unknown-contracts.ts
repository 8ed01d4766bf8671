import type { Clock, StoredMessage, Telemetry, InboxStore } from '@litebus/core'
import {
  transportInstruments,
  type GivenUpLog,
  type LeasedEnvelope,
  type NewMessage,
} from '@litebus/core/adapter'
import type { DispatchOutcome } from '@litebus/processing'
import { deploymentDelayMs } from '@litebus/processing/internal'
import type { WaitedMs } from './waits.ts'

/** Decides on a stored message whose contract or version has no handler in this process. */
export type UnknownContractPolicy = (
  envelope: LeasedEnvelope,
  error: unknown,
) => DispatchOutcome | Promise<DispatchOutcome>

interface UnknownContractOptions {
  readonly store: Pick<InboxStore, 'forward'>
  readonly replace: ((message: StoredMessage) => Promise<readonly NewMessage[] | undefined>) | undefined
  readonly isIgnored: (contractName: string) => boolean
  /** Age at which the message becomes a dead letter, in milliseconds. */
  readonly waitMs: number
  readonly waited: WaitedMs
  readonly clock: Clock
  readonly givenUp: GivenUpLog
  readonly telemetry: Telemetry
}

/**
 * A delayed or redriven message can be old when it is first leased. So a process dead-letters a contract only this long
 * after it first met it, which outlasts a rolling deployment.
 */
const rolloutMs = 5 * 60_000

const failure = { category: 'CONFIGURATION', code: 'CONTRACT_NOT_REGISTERED' } as const
const remedy =
  'deploy a handler or upcaster for this version; to drop such messages, list a contract without any handler in ignore, or a version that duplicates a handled one in ignoreVersions; later messages of its ordering key wait'

/**
 * Forwards messages that belong to other groups, completes ignored ones, releases the rest for an instance that knows
 * them, and dead-letters them in the end.
 */
export function createUnknownContractPolicy(options: UnknownContractOptions): UnknownContractPolicy {
  const { store, replace, isIgnored, waitMs, waited, clock, givenUp, telemetry } = options

  const emptyIfIgnored = ({ contractName }: StoredMessage): readonly NewMessage[] | undefined =>
    isIgnored(contractName) ? [] : undefined
  return async ({ message, lease }, error) => {
    const { id: messageId, contractName, contractVersion, createdAt } = message
    const rows = await (replace ?? emptyIfIgnored)(message)
    if (rows !== undefined && rows.length > 0)
      return { kind: (await store.forward(lease, rows)) === 'applied' ? 'settled' : 'leaseLost' }
    if (rows !== undefined) {
      telemetry.count(transportInstruments.ignored, 1, { 'messaging.destination.name': 'inbox' })
      return { kind: 'succeeded' }
    }
    const metForMs = await waited(messageId, `${contractName} ${String(contractVersion)}`)
    const now = clock.now()
    if (metForMs >= Math.min(rolloutMs, waitMs) && now - createdAt.getTime() >= waitMs)
      return { kind: 'rejected', failure, error }
    const fields = { contractName, contractVersion, remedy }
    givenUp.report({ ...failure, as: 'skipped', messageId, place: 'inbox', fields })
    return { kind: 'unavailable', delayMs: deploymentDelayMs(createdAt, now), needsOtherInstance: true }
  }
}
