import type { MessageFilter } from '@litebus/core'
import type { BrokerPlaceOptions } from './broker-options.ts'
import type { Aftermath } from './place.ts'
import { readRecords } from './read-records.ts'

/** The outcomes of stored messages since a time, by row id. Without a store, none is known. */
export async function statesOf(
  store: BrokerPlaceOptions['inbox'],
  filter: MessageFilter,
  since: Date,
): Promise<ReadonlyMap<string, Aftermath>> {
  const states = new Map<string, Aftermath>()
  if (store === undefined || filter.ids?.length === 0) return states
  for await (const { message, state, failures } of readRecords(store, filter)) {
    const hasFailed = state === 'parked' || Number(failures.at(-1)?.at) > since.getTime()
    states.set(message.id, state === 'succeeded' ? 'completed' : hasFailed ? 'failedAgain' : 'pending')
  }
  return states
}
