import { storeLimits } from '../../api/messages/storable.ts'
import { liteBusNamespace } from '../../util/ids/deterministic-ids.ts'
import { uuidV5 } from '../../util/ids/uuid.ts'

/**
 * The ordering key that keeps the runs of a timer from overlapping; `key` is the `topic` of their messages. The
 * application has asked for no order, so a dead letter does not block this key.
 */
export function timerOrderingKey(contractName: string, key: string): string {
  const readable = `unique:${contractName}:${key}`
  return readable.length <= storeLimits.keyLength ? readable : `unique:${uuidV5(liteBusNamespace, readable)}`
}

/** Whether an ordering key comes from {@link timerOrderingKey}. */
export function isTimerOrderingKey(orderingKey: string): boolean {
  return orderingKey.startsWith('unique:')
}

/**
 * Precedes the `uniqueKey` of a send in the key of its timer, so that it replaces no other timer. A cancel of the bare key
 * also ends this one. Such timers have no order: each contract and priority gets its own share of a firing.
 */
export const uniqueSendPrefix = 'uniqueKey:'

/** On a tick with `overlap: 'skip'`: the time of the next tick, which is omitted unless this one has ended. */
export const nextTickHeader = 'next-scheduled-at'

/** The option `missed` of a stored recurring timer. A tick has this header only with the value `all`: it has to run. */
export const missedHeader = 'missed-ticks'
