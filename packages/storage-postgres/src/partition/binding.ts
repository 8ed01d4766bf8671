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
 * Thrown if a process that is not configured for partitions uses a database that is one of several partitions of a
 * service. The messages are not at fault, so this is a `StoreUnavailableError`. On that error, an ingress holds its
 * deliveries and tries again later.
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
   * A process may open a partition directly, without `partitionedStorage`, while no other partition has tenants. It
   * then never calls `bind`, so `refuseUnbound` reads the partition's name from the database into this variable.
   * Writes use it to record that their tenants are stored here, so that those tenants are not assigned to another
   * partition later.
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
