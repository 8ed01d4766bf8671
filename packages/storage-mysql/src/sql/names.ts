import type { Axis } from '@litebus/core/adapter'

/** The tables of which the inbox and the outbox each have one. */
const axisTables = ['message', 'key', 'queue', 'side', 'mutex', 'note', 'failure'] as const

/**
 * The tables that both share. No name here may be the end of another table's name, such as `note`: the tables of the
 * services `shop` and `shop-inbox` would then collide.
 */
const sharedTables = [
  'migration',
  'service',
  'session',
  'instance',
  'subscription',
  'fact',
  'cell',
  'dedup',
  'timer',
  'trigger',
  'schedule',
  'step',
  'signal',
  'output',
  'ticket',
  'lookup',
  'child',
  'saga',
  'action',
  'subject',
  'control',
  'redrive',
  'replay',
  'history',
] as const

/** The tables that one store uses, quoted and qualified with their database. */
export type Tables = Readonly<Record<(typeof axisTables)[number] | (typeof sharedTables)[number], string>>

/** The names of one installation: the tables of one service. */
export interface Names extends Readonly<Record<Axis, Tables>> {
  readonly database: string
  readonly prefix: string
  /** The name of every table, without quotes and without the database. */
  readonly all: readonly string[]
}

/** The prefix of a storage whose bus has no service name. */
export const defaultPrefix = 'litebus_'

/** A name has at most 64 characters, and the longest of ours has 14. */
export const longestPrefix = 50

/** The default prefix of a named service. */
export function prefixOfService(service: string): string {
  return `${defaultPrefix}${service.replaceAll('-', '_')}_`
}

/** Backticks quote a name in every `sql_mode`. */
export function quoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``
}

/** Names are qualified, because the session of the application may use another default database. */
export function namesOf(database: string, prefix: string): Names {
  const namesIn = (axis: Axis): (readonly [string, string])[] => [
    ...sharedTables.map((table) => [table, `${prefix}${table}`] as const),
    ...axisTables.map((table) => [table, `${prefix}${axis}_${table}`] as const),
  ]
  const tablesOf = (axis: Axis): Tables =>
    Object.fromEntries(
      namesIn(axis).map(([table, name]) => [table, `${quoted(database)}.${quoted(name)}`]),
    ) as Tables
  const all = new Set([...namesIn('inbox'), ...namesIn('outbox')].map(([, name]) => name))
  return { database, prefix, inbox: tablesOf('inbox'), outbox: tablesOf('outbox'), all: [...all] }
}
