import type { AnySaga } from '@litebus/core'
import type { NewMessage } from '@litebus/core/adapter'
import { andThen } from '@litebus/core/internal'
import { type WriterOptions, cipherOf } from '@litebus/processing/internal'
import type { BusPlan } from '../../plan/plan.ts'

/** The business key of a row, unless this process lacks its step, its contract version or its encryption key. */
export function readKey(
  saga: Pick<AnySaga, 'keyOf'>,
  row: NewMessage,
  cipher: ReturnType<typeof cipherOf>,
): ReturnType<AnySaga['keyOf']> {
  try {
    const key = andThen(cipher.decryptMessage(row, 'brief'), (clear) =>
      saga.keyOf({ ...row, body: (clear ?? row).body }),
    )
    return key instanceof Promise ? key.catch(() => undefined) : key
  } catch {
    return undefined
  }
}

/**
 * The inbox for writers. A saga's copy of a message gets the business key as its ordering key, so that a timeout cannot pass
 * it, and a busy instance occupies one slot. A delayed message is left alone: it would block the instance.
 *
 * A message whose business key cannot be read stays under the ordering key of its sender. The messages of that key are then
 * stored under two, and the saga restores their order by `sourceKey`.
 */
export function inboxWithSagaKeys<TTransaction>({
  options: { sagas = [], encryption },
  storage: { appender },
}: BusPlan<TTransaction>): WriterOptions<TTransaction>['store'] {
  const cipher = cipherOf(encryption)
  const rowFor = (saga: AnySaga<TTransaction>, row: NewMessage): NewMessage | Promise<NewMessage> =>
    andThen(readKey(saga, row, cipher), (key): NewMessage => ({
      ...row,
      ...(row.orderingKey !== undefined && { sourceKey: row.orderingKey }),
      ...(key !== undefined && { orderingKey: key, hasSagaKey: true }),
    }))
  const keyed = (given: readonly NewMessage[]): NewMessage[] | Promise<NewMessage[]> => {
    const rows = given.map((row) => {
      const saga = sagas.find(({ name }) => name === row.group)
      return saga === undefined || row.visibility !== undefined ? row : rowFor(saga, row)
    })
    return rows.every((row): row is NewMessage => !(row instanceof Promise))
      ? rows
      : Promise.all(rows.map(async (row) => row))
  }
  const appendWhenReady: typeof appender.appendWhenReady = async (rows, options) => {
    // A store that refuses the transaction never awaits the rows.
    rows.catch(() => undefined)
    return appender.appendWhenReady(rows, options)
  }
  return {
    axis: appender.axis,
    ownsTransaction: (transaction) => appender.ownsTransaction(transaction),
    async append(given, options = {}) {
      const rows = keyed(given)
      return rows instanceof Promise ? appendWhenReady(rows, options) : appender.append(rows, options)
    },
    appendWhenReady: (rows, options) => appendWhenReady(rows.then(keyed), options),
  }
}
