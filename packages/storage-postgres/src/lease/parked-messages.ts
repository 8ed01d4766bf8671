import type { Lease, ParkedMessage } from '@litebus/core/adapter'
import { signalNotReceived } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { settle } from '../settle/settle.ts'
import type { AxisNames } from '../sql/names.ts'

/**
 * The minimum interval between lookups of dead letters. A lookup searches by the time at which they were parked. That
 * column has no index, so each lookup is a full scan.
 */
const lookPauseMs = 1000
/** The most dead letters whose ids one lookup returns. */
const mostNamed = 10

/** The messages that the lease calls of one owner have parked, that is, made dead letters. */
export interface Parked {
  /** The parked messages whose ids are known. */
  readonly messages: readonly ParkedMessage[]
  /**
   * How many of `messages` were parked as unreadable or are lost signals, and so are missing from the count that
   * the SQL functions return.
   */
  readonly uncounted: number
}

interface Parts {
  readonly database: Database
  readonly axis: AxisNames
  readonly monotonic: () => number
}

/**
 * A call of `lease` can dead-letter messages, but its SQL functions return only how many. This class looks up the ids
 * of those messages.
 */
export class ParkedMessages {
  readonly #parked = new Map<string, { messages: ParkedMessage[]; uncounted: number }>()
  #lookedMs = Number.NEGATIVE_INFINITY

  /**
   * Looks up some of the messages that a call of `lease` has dead-lettered at the server time `atMicros`. If the
   * lookup fails, the messages are still counted, but their ids are not reported.
   */
  async find({ database, axis, monotonic }: Parts, owner: string, atMicros: number): Promise<void> {
    const nowMs = monotonic()
    if (nowMs - this.#lookedMs < lookPauseMs) return
    this.#lookedMs = nowMs
    const text = `select m.id::text, m.contract_name, x.category, x.code from ${axis.dead} x
      join ${axis.message} m on m.seq = x.seq
      where x.ended_at between timestamptz 'epoch' + ($1::bigint - 1) * interval '1 microsecond'
        and timestamptz 'epoch' + ($1::bigint + 1) * interval '1 microsecond'
        and x.code in ('LEASE_EXPIRED', 'KEY_PARKED')
      limit ${String(mostNamed)}`
    const rows = await database.read('name dead letters', text, [atMicros]).catch(() => [])
    const messages = rows.map(([id, contractName, , code]) => ({
      id: String(id),
      contractName: String(contractName),
      category: 'UNKNOWN' as const,
      code: String(code),
    }))
    this.#of(owner).messages.push(...messages)
  }

  /**
   * Dead-letters leased rows that cannot be decoded. If that fails, their leases expire and a later call
   * tries again.
   */
  async park({ database, axis }: Parts, unreadable: readonly UnreadableRow[]): Promise<void> {
    const failure = { category: 'DESERIALIZATION', code: 'ROW_UNREADABLE' } as const
    const results = await settle(
      database,
      axis,
      unreadable.map(({ lease }) => ({ kind: 'deadLettered', lease, ...failure })),
    ).catch(() => [])
    unreadable.forEach(({ lease, contractName }, index) => {
      if (results[index] !== 'applied') return
      const parked = this.#of(lease.owner)
      parked.messages.push({ id: lease.id, contractName, ...failure })
      parked.uncounted += 1
    })
  }

  /** Records the dead letters that a call of `lease` has made of signals. */
  addLostSignals(owner: string, letters: readonly Pick<ParkedMessage, 'id' | 'contractName'>[]): void {
    const { category, code } = signalNotReceived
    for (const letter of letters) {
      const parked = this.#of(owner)
      parked.messages.push({ ...letter, category, code })
      parked.uncounted += 1
    }
  }

  /**
   * Returns and forgets the dead letters that were recorded for a lease owner since the last call of this
   * method.
   */
  take(owner: string): Parked | undefined {
    const parked = this.#parked.get(owner)
    this.#parked.delete(owner)
    return parked
  }

  #of(owner: string): { messages: ParkedMessage[]; uncounted: number } {
    const known = this.#parked.get(owner)
    if (known !== undefined) return known
    const parked = { messages: [], uncounted: 0 }
    this.#parked.set(owner, parked)
    return parked
  }
}

/** A leased row whose message cannot be built. */
export interface UnreadableRow {
  readonly lease: Lease
  readonly contractName: string
}
