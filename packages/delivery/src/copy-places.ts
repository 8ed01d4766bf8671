import { isLiteBusError, type Logger, type Transport } from '@litebus/core'

/** The source whose retry and dead-letter destinations are checked. */
export interface CopyingSource {
  /** The broker. */
  readonly transport: Pick<Transport, 'capabilitiesOf' | 'probe'>
  /** Queue, topic or subscription. */
  readonly source: string
  /** Where log lines go. */
  readonly logger: Logger
}

/**
 * Logs copy destinations that do not exist, or that may drop confirmed messages. `places` maps option names to
 * destinations. Never rejects.
 */
export async function checkCopyPlaces(
  { transport, source, logger }: CopyingSource,
  places: Readonly<Record<string, string | undefined>>,
): Promise<void> {
  for (const [option, destination] of Object.entries(places)) {
    if (destination === undefined) continue
    const fields = { source, option, destination }
    try {
      if (transport.capabilitiesOf(destination).mayDropUnrouted === true) {
        logger.warn(
          'a retry or dead-letter destination may be a topic, which confirms and drops messages that match no subscription: name a queue, and declare it as one',
          fields,
        )
      }
      await transport.probe(destination)
    } catch (error) {
      // Broker outages are logged elsewhere.
      if (!isLiteBusError(error, 'TOPOLOGY_MISMATCH')) continue
      logger.error(
        'a retry or dead-letter destination does not exist: intake will stop at the first failure; create it',
        fields,
      )
    }
  }
}
