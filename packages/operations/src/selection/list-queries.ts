import type { Axis, BoundedCount } from '@litebus/core/adapter'
import { definedOptions } from '@litebus/core/internal'
import { readRequest } from '../arguments.ts'
import { lacksPayloads } from '../hidden-errors.ts'
import type { Context, StoreContext } from '../options.ts'
import { inEachStore, onlyStoreOf } from '../partitions/each-store.ts'
import type { MessageSelection, WithContract } from '../service-types.ts'
import { countSome } from './select-messages.ts'

/** The first bytes of a stored body. */
interface PayloadStart {
  /** The id of its message. */
  readonly id: string
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
  /** Up to 256 bytes as they are stored, so possibly encrypted. They can end within a character. */
  readonly bytes: Uint8Array
}

/** What a list of messages shows besides its rows. */
export interface ListQueries {
  /**
   * Counts the selected messages up to 10,000. It examines about that many rows of their state, so an inexact count can be
   * lower. With `error`, `why`, `payload` or `encryptionKey`, or a storage that cannot count like this, it examines 1,000.
   */
  count(selection?: WithContract<MessageSelection>): Promise<BoundedCount>
  /**
   * The starts of the payloads of up to 1,000 messages. It decrypts nothing, and leaves out deleted payloads.
   *
   * @throws InvalidOperationError with `hideErrorTexts`.
   */
  payloadStarts(axis: Axis, ids: readonly string[]): Promise<readonly PayloadStart[]>
}

const maxCount = 10_000
const startBytes = 256

/** Creates the {@link ListQueries}. */
export function createListQueries(context: Context): ListQueries {
  return {
    async count(selection = {}) {
      const { axis, ...criteria } = readRequest('selection', selection as MessageSelection)
      const counts = await inEachStore(context, (one) => countSome(one, axis, criteria, maxCount + 1))
      const sum = counts.reduce((total, { count }) => total + count, 0)
      return {
        count: Math.min(sum, maxCount),
        isExact: sum <= maxCount && counts.every(({ isExact }) => isExact),
      }
    },
    async payloadStarts(givenAxis, given) {
      if (context.hideErrorTexts === true) throw lacksPayloads('read them')
      if (given.length === 0) return []
      const { axis, ids } = readRequest('selection', { axis: givenAxis, ids: given })
      const read = (one: StoreContext, partition?: string): Promise<PayloadStart[]> =>
        one.work
          .bodyStarts(axis, ids, startBytes)
          .then((starts) =>
            starts.map(({ id, body: bytes }) => definedOptions<PayloadStart>({ id, partition, bytes })),
          )
      return (await context.partitioned?.each.read(read))?.flat() ?? read(onlyStoreOf(context))
    },
  }
}
