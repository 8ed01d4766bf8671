import { isLiteBusError, type Logger } from '@litebus/core'
import type { Finding, StreamNotes } from '@litebus/core/adapter'
import type { BusPlan } from '../../plan/plan.ts'
import { checkMs, isAcknowledged, readFacts, reportMs } from './notes.ts'

/** Records the subscriptions of this instance, and finds those of its service that no instance uses any more. */
export async function findAbandonedStreams<TTransaction>(
  { subscribed: own, options: { service = '', transport, topology: mode } }: BusPlan<TTransaction>,
  notes: StreamNotes,
  logger: Logger,
): Promise<Finding[]> {
  const facts = await readFacts(notes)
  const added = own.filter((stream) => facts.get(stream)?.subscribed?.value !== 1)
  for (const stream of own) await notes.set({ stream, fact: 'subscribed', value: 1 })

  const findings: Finding[] = []
  for (const [stream, { subscribed }] of facts) {
    if (subscribed?.value !== 1 || own.includes(stream)) continue
    if (added.length > 0)
      logger.warn(
        'this release subscribes to a new stream and leaves out an earlier one: if an event has moved, set movedFrom in its contract',
        { stream, added: added.join(' ') },
      )
    if (subscribed.ageMs < 3 * checkMs) continue
    const subscribes = [{ stream, contracts: [] }]
    const left = transport?.topologyOf?.({
      service,
      subscribes,
      publishes: [],
      sendsTo: [],
      receivesCommands: false,
    })
    // On Kafka the source is the stream itself, which stays.
    const isVisible =
      mode !== 'assume' && left?.eventSources.includes(left.eventRoute(stream, '').destination) === false
    const isGone = isVisible
      ? await left.verify().then(
          () => false,
          (error: unknown) => isLiteBusError(error, 'TOPOLOGY_MISMATCH'),
        )
      : subscribed.ageMs > reportMs
    if (isGone || isAcknowledged(facts.get(stream), 'subscribed'))
      await notes.set({ stream, fact: 'subscribed', value: 0 })
    else
      findings.push({
        check: 'queues',
        severity: 'warning',
        problem: `No instance reads the subscription of ${service} to the stream ${stream}, so its events are not handled.`,
        remedy: `If an event has moved, set movedFrom: '${stream}' in its contract until the subscription is empty. Then delete the subscription, or acknowledge that it stays.`,
        alarm: { name: stream },
      })
  }
  return findings
}
