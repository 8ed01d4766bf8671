import { isLiteBusError, type Logger, type Transport } from '@litebus/core'

/** The source whose retry and dead-letter destinations are checked. */
interface CopyingSource {
  /** The broker. */
  readonly transport: Pick<Transport, 'capabilitiesOf' | 'probe'>
  /** Queue, topic or subscription. */
  readonly source: string
  /** Where log lines go. */
  readonly logger: Logger
}

/** The destinations of retry and dead-letter copies, by the name of their option. */
export type CopyPlaces = Readonly<Record<string, string | undefined>>

/** Returns a fault for each destination that may confirm a copy, and then drop it. */
export function copyPlaceFaults(
  { transport, source }: Pick<CopyingSource, 'transport' | 'source'>,
  places: CopyPlaces,
): readonly string[] {
  return Object.entries(places).flatMap(([option, place]) =>
    // A topic cannot be a source.
    typeof place === 'string' && place !== source && transport.capabilitiesOf(place).mayDropUnrouted === true
      ? [
          `expected a queue in ${option}, found ${place}, which may be a topic that drops the copies: name a queue, and declare it in the transport, as in entities: [{ name: '${place}', queue: true }]`,
        ]
      : [],
  )
}

/** Logs the destinations that do not exist. Never rejects. */
export async function checkCopyPlaces(
  { transport, source, logger }: CopyingSource,
  places: CopyPlaces,
): Promise<void> {
  for (const [option, destination] of Object.entries(places)) {
    if (destination === undefined) continue
    const fields = { source, option, destination }
    try {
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
