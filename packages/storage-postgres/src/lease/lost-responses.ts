import { isLiteBusError } from '@litebus/core'
import type { Database } from '../database/database.ts'
import type { AxisNames } from '../sql/names.ts'

/** Limit on tracked owners; the oldest are evicted first. */
const rememberedOwners = 100

/**
 * What is needed to find the rows of one lease call if its response is lost. Each lease call draws an
 * increasing number, its generation, and stores it in the rows that it leases. Without the response, that
 * number is unknown, but it can be narrowed down:
 *
 * - It is greater than `after`, the highest generation that the owner had received when the call began.
 * - It is not in `others`, the generations that the owner has received in other responses since then.
 */
interface Call {
  readonly after: number
  readonly others: number[]
}

/** What is known of the lease calls of one owner. */
interface Calls {
  readonly running: Set<Call>
  /** The highest generation received; generations only increase. */
  received: number
  /** The earliest call whose response was lost. */
  lost: Call | undefined
  /**
   * Set while a statement is releasing the rows of a call whose response was lost. New lease calls wait for
   * that statement, because otherwise it would release the rows of the new calls too.
   */
  releasing: Promise<unknown> | undefined
}

/**
 * Tracks lease calls whose response was lost. The database may have leased rows in such a call, although no
 * processor has received them. If those rows were not released, they would wait until their leases expire,
 * and would be treated as if their process had crashed.
 */
export class LostResponses {
  readonly #owners = new Map<string, Calls>()

  /** Runs a lease call, and records its generation or that its response was lost. */
  async watch<T>(owner: string, call: () => Promise<T>, generationOf: (answer: T) => number): Promise<T> {
    const calls = this.#callsOf(owner)
    if (calls.releasing !== undefined) await calls.releasing
    const running = this.begin(owner)
    try {
      const answer = await call()
      running.end(generationOf(answer))
      return answer
    } catch (error) {
      running.end(isLiteBusError(error, 'STORE_UNAVAILABLE') ? 'lost' : 0)
      throw error
    }
  }

  /**
   * Records the start of a lease call. When the call has ended, call the function `end` with the generation
   * of the leased rows, with 0 if no row was leased, or with `'lost'` if the response was lost.
   */
  begin(owner: string): { end(generation: number | 'lost'): void } {
    const calls = this.#callsOf(owner)
    const call: Call = { after: calls.received, others: [] }
    calls.running.add(call)
    return {
      end(generation) {
        calls.running.delete(call)
        if (generation === 'lost') {
          if (call.after < (calls.lost?.after ?? Infinity)) calls.lost = call
          return
        }
        calls.received = Math.max(calls.received, generation)
        for (const other of [...calls.running, calls.lost]) other?.others.push(generation)
      },
    }
  }

  /**
   * Whether this owner may still have unreleased rows from a lease call whose response was lost. While this is
   * true, a new call must start through {@link LostResponses.watch}, and not through
   * {@link LostResponses.begin}. Only `watch` waits for the statement that releases those rows. If a new call
   * ran at the same time as that statement, the newly leased rows could be released too.
   */
  hasLoss(owner: string): boolean {
    const calls = this.#owners.get(owner)
    return (calls?.lost ?? calls?.releasing) !== undefined
  }

  /**
   * Releases the rows that were leased to an owner by calls whose response was lost, and refunds their
   * attempts. The release is tried only once per loss; if it fails, the leases expire.
   */
  async release(
    { database, axis }: { readonly database: Database; readonly axis: AxisNames },
    owner: string,
  ): Promise<void> {
    const calls = this.#owners.get(owner)
    if (calls?.lost === undefined || calls.running.size > 0) return
    const { after, others } = calls.lost
    calls.lost = undefined
    const find = `select ${axis.fn('release')}(
        array_agg(q.seq order by q.seq), array_agg(q.generation order by q.seq), $1::text, null)::text
      from ${axis.queue} q
      where q.owner = $1::text and q.generation > $2::bigint and q.generation <> all ($3::bigint[])
        and q.lease_expires_at > clock_timestamp()
      having count(*) > 0`
    calls.releasing = database
      .run('give back leases without an answer', find, [owner, after, others])
      .catch(() => undefined)
    await calls.releasing
    calls.releasing = undefined
  }

  #callsOf(owner: string): Calls {
    const known = this.#owners.get(owner)
    if (known !== undefined) return known
    const [oldest] = this.#owners.keys()
    if (this.#owners.size >= rememberedOwners && oldest !== undefined) this.#owners.delete(oldest)
    const calls: Calls = { running: new Set(), received: 0, lost: undefined, releasing: undefined }
    this.#owners.set(owner, calls)
    return calls
  }
}
