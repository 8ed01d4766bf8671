import type { AnySaga } from '@litebus/core'
import type { NewMessage } from '@litebus/core/adapter'
import { andThen, cipherOf, isEncrypted } from '@litebus/core/internal'
import type { BusPlan } from '../../plan.ts'
import type { InboxAppender } from '../../storage.ts'
import { createKeyOutageCheck } from './key-outages.ts'

/**
 * The inbox for writers. A saga's copy of a message gets the business key as its ordering key, so that a timeout cannot pass
 * it, and a busy instance occupies one slot. A delayed message is left alone: it would block the instance.
 */
export function inboxWithSagaKeys<TTransaction>({
  options: { sagas = [], encryption, clock },
  storage: { appender },
}: BusPlan<TTransaction>): InboxAppender<TTransaction> {
  const cipher = cipherOf(encryption)
  const isKeyOutage = createKeyOutageCheck(clock)
  /**
   * During an outage, the error makes the ingress hold the delivery and its successors, which would otherwise overtake it.
   * Any other delivery that cannot be decrypted is stored as it is: a timeout can only wait for what is in the inbox.
   */
  const withoutKey = (error: unknown): undefined => {
    if (isKeyOutage(error)) throw error
  }
  const keyOf = (saga: AnySaga<TTransaction> | undefined, row: NewMessage): ReturnType<AnySaga['keyOf']> => {
    if (saga === undefined || !isEncrypted(row.body)) return saga?.keyOf(row)
    try {
      const key = andThen(cipher.decryptMessage(row, 'brief'), (clear) =>
        saga.keyOf({ ...row, body: (clear ?? row).body }),
      )
      return key instanceof Promise ? key.catch(withoutKey) : key
    } catch {
      return undefined
    }
  }
  const keyed = (rows: readonly NewMessage[]): NewMessage[] | Promise<NewMessage[]> => {
    const keys = rows.map((row) =>
      row.visibility === undefined
        ? keyOf(
            sagas.find(({ name }) => name === row.group),
            row,
          )
        : undefined,
    )
    const apply = (found: readonly unknown[]): NewMessage[] =>
      rows.map((row, index) =>
        typeof found[index] === 'string' ? { ...row, orderingKey: found[index], hasSagaKey: true } : row,
      )
    return keys.some((key) => key instanceof Promise)
      ? Promise.all(keys.map(async (key) => key)).then(apply)
      : apply(keys)
  }
  return {
    ...appender,
    async append(given, options = {}) {
      const rows = keyed(given)
      return rows instanceof Promise
        ? appender.appendWhenReady(rows, options)
        : appender.append(rows, options)
    },
    appendWhenReady: (rows, options) => appender.appendWhenReady(rows.then(keyed), options),
  }
}
