import { uuidV7 } from '@litebus/core/internal'
import type { HandlerResult } from '@litebus/core'
import type { MemoryStorage, MemoryTransaction } from '@litebus/storage-memory'
import { defineTransactionalHandler } from '../src/index.ts'
import { orderPlaced } from './arrange.ts'

/** Writes an effect into the same storage, as a handler does that inserts a row of its own. */
function createOutboxWriter(
  storage: MemoryStorage,
): (name: string, transaction: MemoryTransaction) => Promise<unknown> {
  return (name, transaction) =>
    storage.outbox.append(
      [{ id: uuidV7(), contractName: 'effect', contractVersion: 1, body: new TextEncoder().encode(name) }],
      { transaction },
    )
}

/** Names of the effects that were committed. */
export async function effects(storage: MemoryStorage): Promise<string[]> {
  const { records } = await storage.outbox.query({})
  return records.map(({ message }) => new TextDecoder().decode(message.body))
}

/** A handler whose effect is a message in the outbox of the same storage. */
export function effectful(
  storage: MemoryStorage,
  end: () => HandlerResult | Promise<HandlerResult> = () => undefined,
) {
  const write = createOutboxWriter(storage)
  return defineTransactionalHandler({
    contract: orderPlaced,
    async handle(order, { transaction }: { readonly transaction: MemoryTransaction }) {
      await write(order.id, transaction)
      return end()
    },
  })
}
