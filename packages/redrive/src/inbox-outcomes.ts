import type { BrokerPlaceOptions } from './broker-options.ts'
import type { Aftermath } from './place.ts'
import { readRecords } from './read-records.ts'
import { aftermathOf } from './store-place.ts'

/** The outcomes of messages in the receiver's inbox, by row id. */
export async function statesOf(
  inbox: BrokerPlaceOptions['inbox'],
  ids: readonly string[],
  since: Date,
): Promise<ReadonlyMap<string, Aftermath>> {
  if (inbox === undefined || ids.length === 0) return new Map()
  const states = new Map<string, Aftermath>()
  for await (const record of readRecords(inbox, { ids }))
    states.set(record.message.id, aftermathOf(record, since))
  return states
}

/** Ids of the messages that the receiver has already handled; it deduplicates their copies. */
export async function handledBefore(
  inbox: BrokerPlaceOptions['inbox'],
  ids: readonly string[],
): Promise<ReadonlySet<string>> {
  if (inbox === undefined || ids.length === 0) return new Set()
  const handled = new Set<string>()
  for await (const { message } of readRecords(inbox, { ids, states: ['succeeded'] })) handled.add(message.id)
  return handled
}
