import type { Telemetry } from '@litebus/core'
import { transportInstruments, type ContractSelector, type LeasedEnvelope } from '@litebus/core/adapter'
import { hasVersionOf, type ContractVersion } from '@litebus/core/internal'
import type { Dispatcher, DispatchOutcome } from '@litebus/processing'

const retryMs = 1000

/**
 * Completes the messages of ignored versions, unless another instance handles them. While none does, they are leased
 * with the handled messages, so that their ordering keys need not wait for the periodic pass.
 */
export function withIgnoredVersions(
  dispatcher: Dispatcher,
  versions: readonly ContractVersion[],
  telemetry: Telemetry,
): Dispatcher {
  if (versions.length === 0) return dispatcher
  /** Empty at first, because the periodic pass takes the initial `handles` for those that have a handler. */
  let leased: readonly ContractVersion[] = []
  const without = (handled: readonly ContractSelector[]): ContractVersion[] =>
    versions.filter(
      ({ name, version }) =>
        !handled.some((one) => one.name === name && (one.versions?.includes(version) ?? true)),
    )
  const handledElsewhere = async (): Promise<readonly ContractSelector[]> => {
    const handled = (await dispatcher.handledElsewhere?.()) ?? []
    leased = without(handled)
    return handled
  }
  const ignore = async ({ message }: LeasedEnvelope): Promise<DispatchOutcome> => {
    // An instance may have started since the last look. The periodic pass reports a failure to look.
    const handled = await handledElsewhere().catch(() => undefined)
    if (handled === undefined || !hasVersionOf(without(handled), message))
      return { kind: 'unavailable', delayMs: retryMs, needsOtherInstance: handled !== undefined }
    telemetry.count(transportInstruments.ignored, 1, { 'messaging.destination.name': 'inbox' })
    return { kind: 'succeeded' }
  }
  return {
    ...dispatcher,
    get handles() {
      return [
        ...(dispatcher.handles ?? []),
        ...leased.map(({ name, version }) => ({ name, versions: [version] })),
      ]
    },
    handledElsewhere,
    dispatch: (envelope, context) =>
      hasVersionOf(versions, envelope.message) ? ignore(envelope) : dispatcher.dispatch(envelope, context),
  }
}
