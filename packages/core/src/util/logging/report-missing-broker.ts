import { errorFields } from '../../api/errors/error-type.ts'
import { unrecorded } from '../telemetry/unrecorded.ts'
import { untilAborted } from '../time/waits.ts'
import { absenceOf } from './startup-outage.ts'
import type { Clock } from '../../ports/runtime/clock.ts'
import type { Logger } from '../../ports/runtime/logger.ts'
import type { Telemetry } from '../../ports/runtime/telemetry.ts'
import type { Transport } from '../../ports/transport/transport.ts'

/** Options of {@link reportMissingBroker}. */
interface MissingBrokerOptions {
  /** The broker. */
  readonly transport: Pick<Transport, 'system' | 'probe'>
  /** Where the warning goes. */
  readonly logger: Logger
  /** Keeps the probe out of traces. */
  readonly telemetry: Telemetry
  /** Time source. */
  readonly clock: Clock
}

const message = 'the broker is not available yet; work begins when it is'

/**
 * Probes a broker once, and warns if it refuses or does not respond, unless `over` has aborted or another component has
 * already warned. For service startup: clients take far longer to time out on a firewalled host, and an idle relay
 * would not connect at all. Never rejects.
 */
export async function reportMissingBroker(
  { transport, logger, telemetry, clock }: MissingBrokerOptions,
  over: AbortSignal,
): Promise<void> {
  const absence = absenceOf(transport, { logger, clock })
  const { system } = transport
  const reason = 'expected the broker to answer, found no answer; check its address and the network'
  const silence = absence.warnOfSilence(message, { system, reason })
  try {
    await untilAborted(Promise.resolve(unrecorded(telemetry, () => transport.probe())), over)
  } catch (error) {
    if (!over.aborted && absence.isNews(error)) logger.warn(message, { system, ...errorFields(error) })
  } finally {
    silence.cancel()
  }
}
