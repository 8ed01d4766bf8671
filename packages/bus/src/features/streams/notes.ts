import type { StreamNotes } from '@litebus/core/adapter'

/**
 * - `subscribers`: their last number, or 0 if the broker does not tell. The note itself says that the stream has existed.
 * - `retired`: how many of them were removed on purpose.
 * - `marked`: 1 if the service has marked the stream.
 * - `routed`: 1 if an event has reached a subscriber since the last loss, and 0 if only before it.
 * - `lost`: written at a loss, with the number of subscribers before it.
 * - `unrouted`: the events that reached no subscriber, since the last loss if there was one. Operations read it too.
 * - `replayed`: written by operations when a replay of the stream has finished.
 * - `subscribed`: 1 while the service has a subscription; the instances that use it renew the note.
 * - `existed`, `missing`: written under the name of a queue, once it exists and when it was found missing.
 * - `claimed`, `contested`: written under the name of a queue; see `queue-claims.ts`. The first is 0 until this database may read
 *   the queue. The second is 1 if only an operator can allow that.
 * - `diverted`: written under the name of a queue while it has a reader from another database.
 * - `acknowledged`: written by operations. It ends the report of all that came before it.
 */
export type Fact =
  | 'subscribers'
  | 'retired'
  | 'marked'
  | 'routed'
  | 'lost'
  | 'unrouted'
  | 'replayed'
  | 'subscribed'
  | 'existed'
  | 'missing'
  | 'claimed'
  | 'contested'
  | 'diverted'
  | 'acknowledged'

/** The notes on one stream. */
export type Facts = Partial<Record<Fact, { readonly value: number; readonly ageMs: number }>>

/** How often an instance checks the broker. */
export const checkMs = 20_000

/** How long a problem is reported if the bus cannot see that it was resolved. */
export const reportMs: number = 24 * 3_600_000

/** Reads the notes, by stream. */
export async function readFacts(notes: StreamNotes): Promise<ReadonlyMap<string, Facts>> {
  const facts = new Map<string, Facts>()
  for (const { stream, fact, ...note } of await notes.list())
    facts.set(stream, { ...facts.get(stream), [fact]: note })
  return facts
}

/** Whether an operator has acknowledged a fact since it was last written. */
export function isAcknowledged(facts: Facts | undefined, fact: Fact): boolean {
  return (facts?.acknowledged?.ageMs ?? Infinity) < (facts?.[fact]?.ageMs ?? Infinity)
}
