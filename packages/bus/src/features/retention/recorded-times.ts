import type { RetentionRequest } from '@litebus/core'
import type { StreamNotes } from '@litebus/core/adapter'
import { isData, readRetention } from '@litebus/core/internal'
import { readRecordedRetention, retentionNotePrefix } from '@litebus/processing/internal'
import type { Task } from '../../background/tasks.ts'
import { type BusRetention } from '../../plan/bus-options.ts'

/** How long payloads and identities are kept. */
export type Times = Required<Omit<RetentionRequest, 'limit'>>

/** Times by scope, which is `outbox`, `inbox` or `inbox:<group>`. */
export type TimesByScope = ReadonlyMap<string, Times>

/** The times of `retention: false`. */
export const forever: number = Number.MAX_SAFE_INTEGER

const facts = ['retentionMs', 'dedupRetentionMs'] as const

/** The times of a `retention` option. */
export function timesOf(retention: BusRetention | boolean = false): Times {
  if (retention === false) return { retentionMs: forever, dedupRetentionMs: forever }
  // A value of another type is passed on, so that it is refused.
  const ofStore = retention === true ? {} : isData(retention) ? { ...retention } : retention
  if (isData(ofStore)) delete ofStore['deadLetterMs']
  const { retentionMs, dedupRetentionMs } = readRetention(ofStore)
  return { retentionMs, dedupRetentionMs }
}

/** Records the times that the options of this bus set. */
export function recordingTask(own: TimesByScope, notes: StreamNotes): Task {
  return {
    name: 'recording the retention',
    everyMs: 3_600_000,
    firstMs: 0,
    warns: {},
    async run() {
      for (const [scope, times] of own) {
        const isOff = times.retentionMs === forever && !scope.includes(':')
        for (const [fact, value] of Object.entries(isOff ? { off: 1 } : { ...times, off: 0 }))
          await notes.set({ stream: retentionNotePrefix + scope, fact, value: Math.ceil(value) })
      }
    },
  }
}

/** The times in effect for a store, and then for its groups. Those that this bus does not set are at least the recorded ones. */
export async function readTimes(
  axis: string,
  own: TimesByScope,
  notes: StreamNotes,
  mayBeScript: boolean,
): Promise<TimesByScope> {
  // `false` for a whole store leaves the deletion to the other instances, or to a process that sets the times of a group.
  const isInCharge = !mayBeScript || [...own.keys()].some((scope) => scope.startsWith(`${axis}:`))
  const recorded = await readRecordedRetention(notes)
  const defaults = timesOf(isInCharge || recorded.get(axis)?.off !== 1)
  const found = new Map<string, Times>()
  for (const scope of [axis, ...own.keys(), ...recorded.keys()]
    .filter((one) => one.startsWith(axis))
    .sort()) {
    const times = { ...(found.get(axis) ?? defaults) }
    for (const fact of facts) times[fact] = Math.max(times[fact], recorded.get(scope)?.[fact] ?? 0)
    found.set(scope, own.get(scope) ?? times)
  }
  return found
}
