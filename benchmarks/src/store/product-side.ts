import { defineContract, defineHandler, type Telemetry, type TenantLimits } from '@litebus/core'
import type { NewMessage } from '@litebus/core/adapter'
import { createInboxProcessor } from '@litebus/inbox'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import type { Side } from '../harness/benchmark.ts'
import { payload } from '../harness/payloads.ts'
import type { StoreRound } from './floor-side.ts'

const contract = defineContract<unknown>({ name: 'order-placed', version: 1 })

/** What a product round does beyond the floor's. */
export interface ProductRound extends StoreRound {
  /** Ordering keys; absent: unordered. */
  readonly keys?: number
  /** Tenants that the messages are spread over; absent: none. */
  readonly tenants?: number
  /** Whether the tenants take turns. */
  readonly fairTenants?: boolean
  /** The limits of each tenant. */
  readonly tenantLimits?: TenantLimits
  /** Schema of its own. */
  readonly schema?: string
  /** Where measurements and spans go. */
  readonly telemetry?: Telemetry
}

/** The engine on PostgreSQL with a handler that does nothing. */
export async function productSide(
  round: ProductRound,
): Promise<Side & { readonly storage: PostgresStorage } & AsyncDisposable> {
  const { databaseUrl, kind, messages, batch, keys, schema = 'product', telemetry } = round
  const storage = postgresStorage({ connection: databaseUrl, schema })
  await storage.schema.migrate()
  return {
    name: `product, ${kind}${keys === undefined ? '' : `, ${String(keys)} keys`}`,
    storage,
    prepare: () => fill(storage, round),
    async run() {
      const { promise: done, resolve } = Promise.withResolvers<undefined>()
      let handled = 0
      const processor = createInboxProcessor({
        retention: false,
        store: storage.inbox,
        handlers: [
          defineHandler({
            contract,
            handle: () => {
              handled += 1
              if (handled === messages) resolve(undefined)
              return undefined
            },
          }),
        ],
        fairTenants: round.fairTenants ?? false,
        ...(round.tenantLimits && { tenantLimits: round.tenantLimits }),
        batchSize: batch,
        concurrency: batch,
        ...(telemetry === undefined ? {} : { telemetry }),
      })
      processor.start()
      await done
      // Everything is handled; the pause ends when it is settled, too.
      await processor.pause()
      await processor.stop()
      // With a backlog more was leased ahead, and handled before the pause.
      return handled
    },
    [Symbol.asyncDispose]: () => storage.close(),
  }
}

/** Appends the messages of a round; not timed. */
export async function fill(
  storage: PostgresStorage,
  { kind, messages, keys, tenants }: Pick<ProductRound, 'kind' | 'messages' | 'keys' | 'tenants'>,
  over: Pick<Partial<NewMessage>, 'group' | 'contractName' | 'tenantId'> = {},
): Promise<void> {
  for (let from = 0; from < messages; from += 1000) {
    const size = Math.min(1000, messages - from)
    await storage.inbox.append(
      Array.from({ length: size }, (_, offset) => ({
        id: crypto.randomUUID(),
        contractName: contract.name,
        contractVersion: contract.version,
        body: Buffer.from(payload(kind, from + offset)),
        ...(keys === undefined ? {} : { orderingKey: `key-${String((from + offset) % keys)}` }),
        ...(tenants === undefined ? {} : { tenantId: `tenant-${String((from + offset) % tenants)}` }),
        ...over,
      })),
    )
  }
}
