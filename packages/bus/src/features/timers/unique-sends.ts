import {
  MessageContractNotRegisteredError,
  type SendOptions,
  type TimerReceipt,
  type WriteItem,
} from '@litebus/core'
import { uniqueSendPrefix } from '@litebus/core/internal'
import type { BusPlan } from '../../plan/plan.ts'
import type { Write, Written } from '../../send/outgoing.ts'
import { writeThrough, type SendWriter } from '../../send/route.ts'
import type { TimerWrite, TimerWriter } from './timer-writer.ts'

/** Creates the write that stores a message with a `uniqueKey` as a unique timer. */
export function createUniqueWrite<TTransaction>(
  { options, commands, routed }: BusPlan<TTransaction>,
  timers: TimerWriter<TTransaction>,
): Write<TTransaction> {
  const remote = new Set([...commands, ...routed].map(({ name }) => name))
  const writer: SendWriter<TTransaction> = {
    writeOne: async (contract, message, own) =>
      resultOf(await timers.set(timerOf({ contract, message }, own))),
    write: async (items, batch) =>
      (
        await timers.trigger(
          items.map((item) => timerOf(item, { ...item.options, ...batch } as SendOptions<TTransaction>)),
        )
      ).map(resultOf),
  }
  const toTimer = writeThrough(writer, options)
  return (outgoing) => {
    if (remote.has(outgoing.contract.name))
      throw new MessageContractNotRegisteredError(
        `expected a contract of this service for uniqueKey, found ${outgoing.contract.name}, which goes to the broker; use a local job whose handler sends it`,
      )
    return toTimer(outgoing)
  }
}

/** Through its topic, it shares its ordering key with the timer or series of the same key. */
function timerOf<TTransaction>(
  { contract, message }: WriteItem,
  { uniqueKey = '', ...options }: SendOptions<TTransaction>,
): TimerWrite<TTransaction> {
  return {
    contract,
    message,
    options,
    key: uniqueSendPrefix + uniqueKey,
    topic: uniqueKey,
    marks: { startsWithLease: true },
    rules: { isUnique: true },
  }
}

function resultOf({ id, outcome, isRepeat }: TimerReceipt): Written {
  return { receipt: { id }, status: outcome === 'scheduled' && isRepeat !== true ? 'inserted' : 'existing' }
}
