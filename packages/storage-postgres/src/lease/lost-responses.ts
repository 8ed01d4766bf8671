import { isLiteBusError } from '@litebus/core'
import type { Database } from '../database/database.ts'
import type { AxisNames } from '../schema/names.ts'

/** Limit on tracked owners; the oldest are evicted first. */
const rememberedOwners = 100

/** What is known of the lease calls of one owner. */
interface Calls {
  running: number
  /** The highest generation received; generations only increase. */
  received: number
  /** The highest generation received before a response was lost. */
  lostAfter: number | undefined
  /** New lease calls wait for this release, so that it cannot release their rows. */
  releasing: Promise<unknown> | undefined
}

/**
 * Tracks lease calls whose response was lost. The database may still have leased rows that no processor holds; they
 * would wait for lease expiry and then count as lost leases.
 */
export class LostResponses {
  readonly #owners = new Map<string, Calls>()

  /** Runs a lease call, and records its generation or that its response was lost. */
  async watch<T>(owner: string, call: () => Promise<T>, generationOf: (answer: T) => number): Promise<T> {
    const calls = this.#callsOf(owner)
    if (calls.releasing !== undefined) await calls.releasing
    calls.running += 1
    try {
      const answer = await call()
      calls.received = Math.max(calls.received, generationOf(answer))
      return answer
    } catch (error) {
      if (isLiteBusError(error, 'STORE_UNAVAILABLE')) calls.lostAfter ??= calls.received
      throw error
    } finally {
      calls.running -= 1
    }
  }

  /**
   * Releases rows leased to an owner by calls whose response was lost, and refunds their attempts. Tries once per
   * failure; if that fails too, the leases expire.
   */
  async release(
    { database, axis }: { readonly database: Database; readonly axis: AxisNames },
    owner: string,
  ): Promise<void> {
    const calls = this.#owners.get(owner)
    if (calls?.lostAfter === undefined || calls.running > 0) return
    const { lostAfter, received } = calls
    calls.lostAfter = undefined
    // Rows from a later successful call are in use, and cannot be told apart from those of the lost call.
    if (received > lostAfter) return
    const find = `select ${axis.fn('release')}(
        array_agg(q.seq order by q.seq), array_agg(q.generation order by q.seq), $1::text, null)::text
      from ${axis.queue} q
      where q.owner = $1::text and q.generation > $2::bigint and q.lease_expires_at > clock_timestamp()
      having count(*) > 0`
    calls.releasing = database
      .run('give back leases without an answer', find, [owner, received])
      .catch(() => undefined)
    await calls.releasing
    calls.releasing = undefined
  }

  #callsOf(owner: string): Calls {
    const known = this.#owners.get(owner)
    if (known !== undefined) return known
    const [oldest] = this.#owners.keys()
    if (this.#owners.size >= rememberedOwners && oldest !== undefined) this.#owners.delete(oldest)
    const calls: Calls = { running: 0, received: 0, lostAfter: undefined, releasing: undefined }
    this.#owners.set(owner, calls)
    return calls
  }
}
