/* Renews and ends leases in transactions of the store. */
import type { MessageStore } from '@litebus/core'
import type { Lease, NewMessage, RenewResult, Completion } from '@litebus/core/adapter'
import { appendIn } from '../jobs/caused-messages.ts'
import { readRows, type SeenRow } from '../database/job-rows.ts'
import { readerOf, type Context } from '../database/context.ts'
import { factsOf } from '../database/lease-facts.ts'
import { endingOf, isHeldBy, seqOf, type QueueRow } from '../database/queue-row.ts'
import { Unit, type UnitOptions } from '../database/unit.ts'
import type { Leasing } from '../lease/lease.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, isAmong, literal, micros } from '../sql/literals.ts'
import type { Read } from '../sql/rows.ts'

export type Settling = Required<
  Pick<MessageStore, 'renew' | 'settle' | 'release' | 'forward' | 'countRefundedRuns' | 'checkLeases'>
>

export function createSettling(context: Context, { rewind, endAbandoned, setBack }: Leasing): Settling {
  const { axis, t } = context

  /**
   * Applies `rule` to the row of each lease that still stands. The result is undefined for each other lease. The leases
   * that are `ending` need the mutexes of their keys, which it therefore tries to take in the first round trip.
   */
  async function fenced<TItem, TResult>(
    { ending = [], ...options }: UnitOptions & { readonly ending?: readonly Lease[] },
    items: readonly (readonly [Lease, TItem])[],
    rule: (unit: Unit, row: QueueRow, item: TItem) => TResult | Promise<TResult>,
  ): Promise<(TResult | undefined)[]> {
    if (items.length === 0) return []
    return Unit.run(context, { ...options, survivesRules: true }, async (unit) => {
      const [rows] = await Promise.all([
        unit.lock(items.map(([lease]) => seqOf(lease))),
        unit.lockLanes(ending.flatMap((lease) => factsOf(lease)?.lane ?? [])),
      ])
      // A step that was saved in a transaction of the application may reset the attempts of its job. The notes of a row
      // that has ended are left to a lease call, which reports the dead letters that they cause.
      const withSteps = rows.filter(
        ({ job, state }) => state !== State.done && (job.hasSteps === true || job.workflow !== undefined),
      )
      if (withSteps.length > 0) await context.rules?.applyNotes(unit, withSteps)
      const results: (TResult | undefined)[] = []
      for (const [lease, item] of items) {
        const row = unit.heldBy(lease)
        results.push(row && (await rule(unit, row, item)))
      }
      return results
    })
  }
  const alone = (leases: readonly Lease[]): (readonly [Lease, Lease])[] =>
    leases.map((lease) => [lease, lease])

  function succeed(unit: Unit, row: QueueRow, completion: Completion = {}): 'applied' {
    row.ending = endingOf(completion)
    row.runMs = completion.runMs ?? null
    row.waitMs =
      row.runMs === null ? null : Math.max(0, Math.round((unit.now - row.dueAt) / 1000) - row.runMs)
    unit.leave(row, State.done)
    return 'applied'
  }

  /** Reads the rows of the leases that still stand, without a lock. */
  async function standing(read: Read, leases: readonly Lease[]): Promise<ReadonlyMap<Lease, SeenRow>> {
    const rows = new Map(
      (
        await readRows(
          read,
          t,
          leases.map(({ id }) => id),
        )
      ).map((row) => [row.seq, row]),
    )
    const held = new Map<Lease, SeenRow>()
    for (const lease of leases) {
      const row = rows.get(seqOf(lease))
      if (isHeldBy(row, lease)) held.set(lease, row)
    }
    return held
  }

  async function renewIn(unit: Unit, leases: readonly Lease[], leaseMs: number): Promise<RenewResult[]> {
    await unit.lock(leases.map(seqOf), 'SKIP LOCKED')
    const skipped = await standing(
      unit.read,
      leases.filter((lease) => unit.get(seqOf(lease)) === undefined),
    )
    return leases.map((lease) => {
      const row = unit.heldBy(lease)
      if (row === undefined) return skipped.has(lease) ? 'skipped' : 'lost'
      row.renewedUntil = unit.now + micros(leaseMs)
      if (row.state === State.waiting) {
        // The lease had expired, but nobody else has taken the row.
        Object.assign(row, { state: State.leased, line: Line.leased, session: null, losses: row.losses - 1 })
      }
      row.place = Math.min(row.place, row.renewedUntil)
      return row.job.isStopping === true ? 'stopping' : 'renewed'
    })
  }

  return {
    async renew(leases, leaseMs) {
      if (leases.length === 0) return []
      const results = await Unit.run(context, { doing: `renew leases in the ${axis}` }, (unit) =>
        renewIn(unit, leases, leaseMs),
      )
      // A worker makes no lease call while all its handlers wait for the locks of a frozen process.
      void endAbandoned()
      return results
    },
    async checkLeases(leases) {
      const rows = await standing(readerOf(context, `check leases in the ${axis}`), leases)
      return leases.map((lease) => {
        const row = rows.get(lease)
        if (row?.stateName !== 'leased') return 'lost'
        return row.job.isStopping === true ? 'stopping' : 'held'
      })
    },
    async settle(outcomes, { signal } = {}) {
      const ending = outcomes.filter(({ kind }) => kind !== 'retry').map(({ lease }) => lease)
      const results = await fenced(
        { doing: `settle messages in the ${axis}`, signal, ending },
        outcomes.map((outcome) => [outcome.lease, outcome] as const),
        (unit, row, outcome): 'applied' => {
          if (outcome.kind === 'succeeded') return succeed(unit, row, outcome.completion)
          // A stopping job ends as cancelled, also in place of a dead letter.
          if (row.job.isStopping === true) {
            unit.lineUp(row)
            return 'applied'
          }
          unit.fail(row, outcome)
          row.losses = 0
          if (outcome.kind === 'retry') unit.lineUp(row, outcome.delayMs)
          else unit.leave(row, State.dead)
          return 'applied'
        },
      )
      setBack(outcomes.filter(({ kind }) => kind !== 'succeeded').map(({ lease }) => lease))
      return results.map((result) => result ?? 'leaseLost')
    },
    async release(leases, { delayMs } = {}) {
      await fenced({ doing: `release messages in the ${axis}` }, alone(leases), (unit, row) => {
        unit.release(row, delayMs)
      })
      setBack(leases)
      if (delayMs === undefined) rewind()
    },
    async forward(lease, messages) {
      const [result] = await fenced(
        { doing: `forward a message in the ${axis}` },
        alone([lease]),
        async (unit, row) => {
          await appendIn(unit, messages)
          await inherit(unit, row, messages)
          return succeed(unit, row, { movedTo: messages[0]?.id })
        },
      )
      return result ?? 'leaseLost'
    },
    async countRefundedRuns(leases, kind) {
      const counts = await fenced(
        { doing: `count runs in the ${axis}` },
        alone(leases),
        (_, { job }) => (job[kind] = (job[kind] ?? 0) + 1),
      )
      return counts.map((count) => count ?? 0)
    },
  }
}

/** Gives the copies of a forwarded row the terms of its rerun, and the body that a repeat of its sender would have. */
async function inherit(unit: Unit, row: QueueRow, copies: readonly NewMessage[]): Promise<void> {
  const ids = copies.map(({ id }) => id)
  const { rerunTerms } = row.job
  if (rerunTerms !== undefined) for (const copy of await unit.lockIds(ids)) copy.job.rerunTerms ??= rerunTerms
  const [{ original } = {}] = await unit.read(
    `SELECT original FROM ${unit.t.message} WHERE id = ${binary(row.id)}`,
  )
  if (original)
    unit.own.defer(`UPDATE ${unit.t.message} FORCE INDEX (PRIMARY) SET original = ${literal(original)}
      WHERE ${isAmong('id', ids, binary)} AND body IS NOT NULL AND original IS NULL`)
}
