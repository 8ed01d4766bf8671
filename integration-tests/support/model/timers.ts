/* How the application sets each kind of timer. */
import { scheduleRecurring, sendBatch } from '@litebus/bus'
import type { BusContext, MessageContract } from '@litebus/core'
import type { Schedule, Script } from './history.ts'
import { everyMs, maxWaitMs } from './timer-rules.ts'

export function scriptOf({ schedule: key, fails = [], skipsOverlap }: Schedule): Script {
  if (key === 'series') return { fails: ['reject'], ...(skipsOverlap && { busyMs: everyMs + 5000 }) }
  return { fails, ...(key.startsWith('unique') && { busyMs: 3000 }) }
}

export async function setTimer(
  caller: Pick<BusContext, 'send' | 'schedule'>,
  contract: MessageContract<string>,
  { schedule: key, afterMs, priority, skipsOverlap }: Schedule,
  label: string,
  tenantId: string | undefined,
): Promise<{ outcome: string; isRepeat?: boolean }> {
  const common = { headers: { label }, ...(priority && { priority }), ...(tenantId && { tenantId }) }
  if (key === 'series')
    return scheduleRecurring(caller, contract, '', {
      ...common,
      key,
      everyMs,
      missed: 'all',
      ...(skipsOverlap && { overlap: 'skip' }),
    })
  const unique = { ...common, uniqueKey: key, ...(afterMs > 0 && { afterMs }) }
  if (key === 'uniqueSend') return caller.send(contract, '', unique)
  if (key === 'uniqueBatch') {
    // If both entries became jobs, the label would be handled twice.
    const [first] = await sendBatch(caller, contract, [{ message: '' }, { message: '' }], unique)
    return { outcome: String(first?.outcome) }
  }
  const kind = { unique: { unique: true }, debounce: { maxWaitMs } }[key] ?? { orderingKey: key }
  return caller.schedule(contract, '', { ...common, ...kind, key, afterMs })
}
