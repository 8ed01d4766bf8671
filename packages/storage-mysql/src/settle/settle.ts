/* Renews and ends leases in transactions of the store. */
import type { MessageStore } from '@litebus/core'
import { defaultGroup, type Lease, type RenewResult } from '@litebus/core/adapter'
import { assertWritable, writeBatch } from '../append/write-batch.ts'
import type { Context } from '../database/context.ts'
import { endingOf, seqOf, type Ending, type QueueRow } from '../database/queue-row.ts'
import { Unit, type UnitOptions } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import { isAmong, literal, micros, now } from '../sql/literals.ts'
import { text, type Row } from '../sql/rows.ts'

export type Settling = Required<
  Pick<MessageStore, 'renew' | 'settle' | 'release' | 'forward' | 'countRefundedRuns' | 'checkLeases'>
>

export function createSettling(context: Context, rewind: () => void): Settling {
  const { axis, t, database } = context

  /** Applies `rule` to the row of each lease that still stands. The result is undefined for each other lease. */
  async function fenced<TItem, TResult>(
    options: UnitOptions,
    items: readonly (readonly [Lease, TItem])[],
    rule: (unit: Unit, row: QueueRow, item: TItem) => TResult | Promise<TResult>,
  ): Promise<(TResult | undefined)[]> {
    if (items.length === 0) return []
    return Unit.run(context, options, async (unit) => {
      await unit.lock(items.map(([lease]) => seqOf(lease)))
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

  function succeed(unit: Unit, row: QueueRow, ending: Ending): 'applied' {
    row.ending = endingOf(ending)
    unit.leave(row, State.done)
    return 'applied'
  }

  /** The query whose rows {@link standing} compares with the leases. It takes no lock. */
  const holders = (leases: readonly Lease[]): string =>
    `SELECT seq, generation, owner FROM ${t.queue} FORCE INDEX (PRIMARY)
    WHERE ${isAmong('seq', leases.map(seqOf), literal)} AND state = ${literal(State.leased)}`

  async function renewIn(unit: Unit, leases: readonly Lease[], leaseMs: number): Promise<RenewResult[]> {
    await unit.lock(leases.map(seqOf), 'SKIP LOCKED')
    const skipped = leases.filter((lease) => unit.get(seqOf(lease)) === undefined)
    const stands = standing(skipped.length === 0 ? [] : await unit.read(holders(skipped)))
    return leases.map((lease) => {
      const row = unit.heldBy(lease)
      if (row === undefined) return stands(lease) ? 'skipped' : 'lost'
      // The renewal goes to the side row, so that it cannot conflict with the transaction of the handler.
      row.renewedUntil = unit.now + micros(leaseMs)
      if (row.state === State.waiting) {
        // The lease had expired, but nobody else has taken the row.
        Object.assign(row, { state: State.leased, line: Line.leased, session: null, losses: row.losses - 1 })
      }
      row.place = Math.min(row.place, row.renewedUntil)
      return 'renewed'
    })
  }

  return {
    renew: async (leases, leaseMs) =>
      leases.length === 0
        ? []
        : Unit.run(context, { doing: `renew leases in the ${axis}` }, (unit) =>
            renewIn(unit, leases, leaseMs),
          ),
    async checkLeases(leases) {
      const isCurrent = `${holders(leases)} AND COALESCE((SELECT renewed_until FROM ${t.side} s WHERE s.seq = ${t.queue}.seq), place) > ${now}`
      return leases.map(standing(await database.read(`check leases in the ${axis}`, isCurrent)))
    },
    async settle(outcomes, { signal } = {}) {
      const results = await fenced(
        { doing: `settle messages in the ${axis}`, signal },
        outcomes.map((outcome) => [outcome.lease, outcome] as const),
        (unit, row, outcome): 'applied' => {
          if (outcome.kind === 'succeeded') return succeed(unit, row, outcome.lease)
          unit.fail(row, outcome)
          row.losses = 0
          if (outcome.kind === 'retry') unit.lineUp(row, outcome.delayMs)
          else unit.leave(row, State.dead)
          return 'applied'
        },
      )
      return results.map((result) => result ?? 'leaseLost')
    },
    async release(leases, { delayMs } = {}) {
      await fenced({ doing: `release messages in the ${axis}` }, alone(leases), (unit, row) => {
        unit.lineUp(row, delayMs)
        row.attempts = Math.max(0, row.attempts - 1)
      })
      if (delayMs === undefined) rewind()
    },
    async forward(lease, messages) {
      const { packetBytes } = await context.ready()
      assertWritable(messages, packetBytes)
      const [result] = await fenced(
        { doing: `forward a message in the ${axis}` },
        alone([lease]),
        async (unit, row) => {
          await writeBatch({ t, ...unit.own, packetBytes }, messages)
          for (const { group = defaultGroup } of messages) unit.woken.add(group)
          return succeed(unit, row, { ...lease, movedTo: messages[0]?.id })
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

/** Returns whether a lease is among those that the query `holders` has found. */
function standing(rows: readonly Row[]): (lease: Lease) => boolean {
  const held = new Set(
    rows.map(({ seq, generation, owner }) => `${text(seq)} ${text(generation)} ${text(owner)}`),
  )
  return ({ sequence, generation, owner }) => held.has(`${sequence} ${generation} ${owner}`)
}
