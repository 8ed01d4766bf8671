import type { ResolvedConsumerOptions } from './consumer-options.ts'

/** Warns if retries would reorder an ordered source, unless the profile allows that. */
export function tellOvertakenRetries({ transport, retry, source, logger }: ResolvedConsumerOptions): void {
  if (retry.mode !== 'brokerDelayed' || retry.ordering !== undefined) return
  if (!transport.capabilitiesOf(source).orderedStream) return
  logger.warn('later messages of a key overtake one that is retried, although their source keeps its order', {
    source,
    advice: "set retry.mode to 'inline' to keep the order, or retry.ordering to 'allowReorder'",
  })
}
