import { burstOf, defaultGroup, type Allowance, type LeaseRequest } from '@litebus/core/adapter'
import { lockCell, saveCell } from '../database/cells.ts'
import type { Unit } from '../database/unit.ts'
import { Line } from '../schema/tables.ts'
import { literal, micros, nameOf } from '../sql/literals.ts'
import { integer } from '../sql/rows.ts'

/** What the limits of a group allow. Other lease calls of the group wait until the unit ends. */
export interface LockedAllowance extends Allowance {
  /** Takes a token for each leased message. */
  charge(count: number): void
}

/** The token bucket of a rate limit, as it was at the time `at`. */
interface Bucket {
  readonly tokens: number
  readonly at: number
}

/** Only a group with a limit has a row that its lease calls lock in turn. */
export async function lockAllowance(unit: Unit, request: LeaseRequest): Promise<LockedAllowance> {
  const { group = defaultGroup, globalConcurrency, rateLimit } = request
  const name = nameOf('limit', unit.context.axis, group)
  const { doc, now } = await lockCell(unit.own.run, unit.t, name)
  const [held] =
    globalConcurrency === undefined
      ? []
      : await unit.read(`SELECT COUNT(*) AS count FROM ${unit.t.queue} FORCE INDEX (line)
        WHERE line = ${literal(Line.leased)} AND grp = ${literal(group)}`)
  const slots = (globalConcurrency ?? Infinity) - integer(held?.count)
  if (rateLimit === undefined) return { slots, tokens: Infinity, charge: () => undefined }
  const bucket = doc as Bucket | undefined
  // The absolute value keeps a clock that was set back from stopping the group.
  const refilled =
    bucket && bucket.tokens + (Math.abs(now - bucket.at) * rateLimit.max) / micros(rateLimit.perMs)
  const tokens = Math.min(burstOf(rateLimit), refilled ?? Infinity)
  return {
    slots,
    tokens,
    charge(count) {
      if (count > 0)
        unit.own.defer(saveCell(unit.t, name, { tokens: tokens - count, at: now } satisfies Bucket))
    },
  }
}
