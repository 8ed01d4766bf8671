import { grantFunctionLike } from '../grants.ts'
import type { AxisNames, Names } from '../names.ts'

/** How long an owner's lock may be missing, and the run of the server in which it registered. */
export function ownerColumns({ owner }: Names): string {
  return `alter table ${owner} add column timeout interval, add column server_started_at timestamptz`
}

const formerArguments = {
  lease_ready:
    'bigint, bigint, integer, integer, text, double precision, integer, boolean, boolean, boolean, text[], text[]',
  lease_lanes:
    'text, integer, integer, integer, text, double precision, integer, text, text[], text[], text[]',
}

/**
 * Adding `p_max_bytes` creates new functions, which take over the privileges of the former ones. The argument has a
 * default, so calls of older packages resolve to the new functions.
 */
export function dropFormerLeaseFunctions(axis: AxisNames): readonly string[] {
  return Object.entries(formerArguments).flatMap(([name, types]) => [
    grantFunctionLike(`${axis.fn(name)}(${types})`, `${axis.fn(name)}(${types}, bigint)`),
    `drop function ${axis.fn(name)}(${types})`,
  ])
}
