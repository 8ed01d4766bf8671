import { ArgumentError, InvalidOperationError } from '@litebus/core'
import type { ActionNote, Erasure, ErasureCounts, WorkStore } from '@litebus/core/adapter'
import { erases, type ErasureKind } from '@litebus/core/internal'
import { readRequest } from './service-arguments.ts'
import { subjectOf } from './subject.ts'
import type { Operations } from './types.ts'

/** The outcome of an erasure, or of its dry run. */
export interface ErasureResult {
  /** The rows whose content is removed. */
  readonly erased: ErasureCounts
  /** The selected rows that still have content: unfinished work, and what was written meanwhile. */
  readonly remaining: ErasureCounts
  /** Whether nothing remains. */
  readonly isComplete: boolean
}

/** Removes personal data. */
export interface ErasureOperations {
  /** The dry run of `erase`. It needs read permission only. */
  previewErasure(erasure: Erasure): Promise<ErasureResult>
  /**
   * Removes the selected content from all tables, and keeps ids and idempotency keys. It commits in batches: after an
   * error, call it again. A user interface must require the permission `purge`.
   *
   * @throws InvalidOperationError if the storage connects as the application's user.
   */
  erase(erasure: Erasure, approval: Pick<ActionNote, 'actor' | 'reason'>): Promise<ErasureResult>
}

/** Creates the erasure. */
export function createErasure(
  work: WorkStore,
  operations: Pick<Operations, 'redriveRefusal'>,
): ErasureOperations {
  return {
    async previewErasure(given) {
      const erasure = readErasure(given)
      const found = await work.countErasable(erasure)
      return resultOf(
        only(found, (kind) => erases(erasure, kind)),
        only(found, (kind) => !erases(erasure, kind)),
      )
    },
    async erase(given, approval) {
      const erasure = readErasure(given)
      const { actor, reason } = readRequest('note', approval)
      const refusal = await operations.redriveRefusal()
      if (refusal !== undefined) throw new InvalidOperationError(`${refusal}. Nothing was changed`)
      const erased = await work.erase(erasure, { actor, reason, subject: subjectOf(erasure) })
      // Retention keeps making remnants of other messages.
      return resultOf(
        erased,
        only(await work.countErasable(erasure), (kind) => kind !== 'remnants'),
      )
    },
  }
}

function readErasure(given: Erasure): Erasure {
  const erasure = readRequest('erase', given)
  // Ignoring it would widen the selection, from one customer to a whole tenant.
  const unset = (['tenant', 'orderingKey', 'correlationId'] as const).find(
    (name) => name in given && given[name] == null,
  )
  if (unset !== undefined)
    throw new ArgumentError(`expected a value for ${unset}, found none: pass one, or leave the field out`)
  if (!erasure.tenant && !erasure.orderingKey && !erasure.correlationId)
    throw new ArgumentError(
      'expected a selection to erase, found none: pass a tenant, an ordering key or a correlation id',
    )
  return erasure
}

function only(counts: ErasureCounts, accepts: (kind: ErasureKind) => boolean): ErasureCounts {
  return Object.fromEntries(Object.entries(counts).filter(([kind]) => accepts(kind as ErasureKind)))
}

function resultOf(erased: ErasureCounts, remaining: ErasureCounts): ErasureResult {
  return { erased, remaining, isComplete: Object.keys(remaining).length === 0 }
}
