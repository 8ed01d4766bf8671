import { grantFunctionLike } from '../grants.ts'
import type { AxisNames, Names } from '../names.ts'

/** How long an owner's lock may be missing, and the run of the server in which it registered. */
export function ownerColumns({ owner }: Names): string {
  return `alter table ${owner} add column timeout interval, add column server_started_at timestamptz`
}

/** The argument types of version 2, and those that version 3 appends. */
const extendedFunctions: Readonly<Record<string, readonly [string, string]>> = {
  lease_ready: [
    'bigint, bigint, integer, integer, text, double precision, integer, boolean, boolean, boolean, text[], text[]',
    'bigint, text, boolean',
  ],
  lease_lanes: [
    'text, integer, integer, integer, text, double precision, integer, text, text[], text[], text[]',
    'bigint, text, boolean, text, boolean',
  ],
  lease_suspect: ['bigint, text[], text, double precision, integer, text, text[], text[]', 'text'],
  sweep: ['bigint, bigint, bigint, bigint, bigint, text[], text[]', 'text, boolean'],
  sleep: ['text, double precision, text[], text[]', 'text'],
}

/**
 * Adding arguments creates new functions, which take over the privileges of the former ones. The arguments have
 * defaults, so calls of older packages resolve to the new functions, for the default group.
 */
export function dropFormerLeaseFunctions(axis: AxisNames): readonly string[] {
  return Object.entries(extendedFunctions).flatMap(([name, [types, added]]) => [
    grantFunctionLike(`${axis.fn(name)}(${types})`, `${axis.fn(name)}(${types}, ${added})`),
    `drop function ${axis.fn(name)}(${types})`,
  ])
}

/** The functions that version 3 adds for processors. */
export const addedFunctions: readonly string[] = [
  'lease_shares',
  'allowance',
  'admit',
  'charge',
  'may_be_due',
  'complete',
]

/** Grants the added functions to the roles that may renew leases. */
export function grantAddedFunctions(axis: AxisNames): string {
  return grantFunctionLike(
    `${axis.fn('renew')}(bigint[], bigint[], text, double precision)`,
    addedFunctions.map((name) => axis.fn(name)).join(', '),
  )
}
