import { ArgumentError } from '@litebus/core'
import { readShape, text } from './arguments.ts'
import type { Context } from './options.ts'
import type { List } from './pages.ts'

/** An acknowledgement in the audit. It keeps the latest of each stream or queue. */
export interface AlarmEntry {
  /** What was done. */
  readonly action: 'acknowledge'
  /** The stream or queue, as in `alarm.name` of a finding. */
  readonly name: string
  /** Who did it. */
  readonly actor: string
  /** Why. */
  readonly reason: string
  /** When. */
  readonly at: Date
}

/** Ends the reports of what a broker has lost. */
export async function acknowledge(
  context: Context,
  request: Omit<AlarmEntry, 'action' | 'at'>,
): Promise<void> {
  const { name, ...by } = readShape({ name: text, actor: text, reason: text }, request)
  const reported = (await context.store.instances()).flatMap(({ findings = [] }) =>
    findings.flatMap(({ alarm }) => alarm?.name ?? []),
  )
  // A loss can be acknowledged while its service is stopped.
  const losses = (await context.storage.subscriptions.streams.list()).filter(({ fact }) =>
    ['lost', 'missing', 'diverted', 'contested'].includes(fact),
  )
  const known = new Set([...reported, ...losses.map(({ stream }) => stream)])
  if (!known.has(name))
    throw new ArgumentError(
      `expected a stream or queue with an alarm (${[...known].join(', ') || 'this service has none'}), found ${name}`,
    )
  const value = Math.floor(context.clock.now())
  await context.storage.subscriptions.streams.set({ stream: name, fact: 'acknowledged', value, by })
}

/** The acknowledgements, newest first. */
export function alarmList(context: Context): List<AlarmEntry> {
  return async ({ limit, after: [time = Infinity, last = ''] = [] }) =>
    (await context.storage.subscriptions.streams.list())
      .filter(({ value, stream }) => value < Number(time) || (value === Number(time) && stream > last))
      .sort((a, b) => b.value - a.value || (a.stream < b.stream ? -1 : 1))
      .flatMap(({ stream: name, value, by }) =>
        by === undefined
          ? []
          : {
              item: { action: 'acknowledge' as const, name, at: new Date(value), ...by },
              position: [String(value), name] as const,
            },
      )
      .slice(0, limit)
}
