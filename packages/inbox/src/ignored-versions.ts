import type { StoredMessage, Telemetry } from '@litebus/core'
import { transportInstruments, type ContractSelector, type LeasedEnvelope } from '@litebus/core/adapter'
import type { Dispatcher, DispatchOutcome } from '@litebus/processing'
import { hasVersionOf, type ContractVersion } from '@litebus/processing/internal'

const retryMs = 1000

/** The versions of handled contracts that are completed without handling, unless another instance handles them. */
export interface IgnoredVersions {
  includes(message: StoredMessage): boolean
  complete(envelope: LeasedEnvelope): Promise<DispatchOutcome>
  /** Reads what other instances handle, and updates `leased`. */
  readonly handledElsewhere: () => Promise<readonly ContractSelector[]>
  /** Those that no instance handles. They are leased with the handled messages, so that their keys need not wait for the periodic pass. */
  leased(): ContractSelector[]
}

/** Undefined if the list is empty. */
export function createIgnoredVersions(
  versions: readonly ContractVersion[],
  readElsewhere: Dispatcher['handledElsewhere'],
  telemetry: Telemetry,
): IgnoredVersions | undefined {
  if (versions.length === 0) return undefined
  /** Starts empty, or the periodic pass would think that ignored versions have handlers. */
  let leased: readonly ContractVersion[] = []
  const without = (handled: readonly ContractSelector[]): ContractVersion[] =>
    versions.filter(
      ({ name, version }) =>
        !handled.some((one) => one.name === name && (one.versions?.includes(version) ?? true)),
    )
  const handledElsewhere = async (): Promise<readonly ContractSelector[]> => {
    const handled = (await readElsewhere?.()) ?? []
    leased = without(handled)
    return handled
  }
  const complete = async ({ message }: LeasedEnvelope): Promise<DispatchOutcome> => {
    // An instance may have started since the last look. The periodic pass reports a failure to look.
    const handled = await handledElsewhere().catch(() => undefined)
    if (handled === undefined || !hasVersionOf(without(handled), message))
      return { kind: 'unavailable', delayMs: retryMs, needsOtherInstance: handled !== undefined }
    telemetry.count(transportInstruments.ignored, 1, { 'messaging.destination.name': 'inbox' })
    return { kind: 'succeeded' }
  }
  return {
    includes: (message) => hasVersionOf(versions, message),
    complete,
    handledElsewhere,
    leased: () => leased.map(({ name, version }) => ({ name, versions: [version] })),
  }
}
