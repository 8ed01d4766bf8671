import { StoreUnavailableError } from '@litebus/core'
import type { PartitionRecord } from '@litebus/core/adapter'
import type { Names } from '../sql/names.ts'
import { textArray, type Run } from '../sql/statement.ts'
import type { GuardedText } from '../transaction/callers-transaction.ts'

/** A statement that writes, with its values. */
type Write = [textOf: GuardedText, values: readonly unknown[]]

/** The messages or timers of a write. */
export type Tenanted = readonly { readonly tenantId?: string | undefined }[]

/**
 * Thrown if one partition is used as if it were the only store. The messages are not at fault, so this is a
 * `StoreUnavailableError`, for which an ingress keeps the deliveries.
 */
export class UnboundPartitionError extends StoreUnavailableError {}

/**
 * Remembers the name of the partition that this process has assigned to a store, if any. It also adds a check
 * to every write, so that the write fails in any database other than that partition's.
 */
export interface PartitionBinding extends Pick<PartitionRecord, 'bind'> {
  /**
   * Wraps a write so that the write first does two things: it checks that it runs in the database of this
   * partition, and it records its tenants there. If the store is no partition, the write is returned
   * unchanged.
   */
  guard(write: Write, rows: Tenanted, transaction: 'callers' | 'own'): Write
  /**
   * Checks a store that this process uses without `partitionedStorage`.
   *
   * @throws UnboundPartitionError if the store is a partition, and another partition of the service has
   * tenants.
   */
  refuseUnbound(run: Run): Promise<void>
}

/** Creates the binding of a store. This process assigns the store to a partition by calling `bind`. */
export function createPartitionBinding(names: Names): PartitionBinding {
  let bound: Parameters<PartitionRecord['bind']> | undefined
  /**
   * The binding to use if this process has not called `bind`, but the database records that the store is a
   * partition. `refuseUnbound` reads that record and sets this variable.
   *
   * Using a partition without `partitionedStorage` is allowed while no other partition has tenants. With this
   * binding, each write still records its tenants as belonging to this partition. Their rows are stored here, so
   * they must not be assigned to another partition later.
   */
  let implied: typeof bound
  return {
    bind(...given) {
      bound = given
    },
    guard(write, rows, transaction) {
      const binding = bound ?? implied
      if (binding === undefined) return write
      const [name, holds] = binding
      const [textOf, values] = write
      const tenants = [...new Set(rows.map(({ tenantId = '' }) => tenantId))].filter(
        (id) => id !== '' && holds(id),
      )
      const enter = `${names.fn('partition_enter')}($${String(values.length + 1)}::text, $${String(values.length + 2)}::text::text[], ${String(transaction === 'callers')})`
      return [
        (condition, columns) => textOf(`case when ${condition} then ${enter} else false end`, columns),
        [...values, name, textArray(tenants)],
      ]
    },
    async refuseUnbound(run) {
      if (bound !== undefined) return
      const [[name, occupied] = []] = await run(
        `select name, (cardinality(partitions) - cardinality(vacant))::text from ${names.partition} where cardinality(partitions) > 1`,
        [],
      )
      implied = name == null ? undefined : [name, () => true]
      if (name == null || occupied === '1') return
      throw new UnboundPartitionError(
        `expected the only store of a service, found its partition ${name}; list all partitions in partitionedStorage`,
      )
    },
  }
}
