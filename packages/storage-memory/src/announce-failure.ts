import type { GroupSubscription } from '@litebus/core/adapter'
import { failureContractOf, freeId, reactionsTo, defaultGroup } from '@litebus/core/internal'
import { append } from './append.ts'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'
import type { MemorySagas } from './sagas.ts'
import type { Transactions } from './transaction.ts'

interface Parts {
  readonly state: AxisState
  readonly transactions: Transactions
  readonly sagas: MemorySagas
  /** The subscriptions to a contract with their lineages, oldest first. */
  readonly subscribersOf: (contract: string) => readonly GroupSubscription[]
}

/** Appends one message per handler of `failureOf`; while a handler moves, for its newer group. */
export function announceFailure(
  { state, transactions, sagas, subscribersOf }: Parts,
  row: Row,
  now: number,
): void {
  const { message, attempts, failures } = row
  const subscribers = subscribersOf(failureContractOf(message.contractName))
  const reactions = reactionsTo({ message, attempts, failure: failures.at(-1) }, subscribers).map(
    ({ cause, message: reaction }) => ({ ...reaction, id: freeId(state.byId, cause) }),
  )
  if (reactions.length === 0) return
  const { orderingKey: key, causationId = '', sagaInstance, tenantId } = message
  // Older packages record no instance.
  const saga = sagaInstance?.saga ?? state.byId.get(causationId)?.message.group ?? ''
  const hasBusinessKey =
    key !== undefined && (sagaInstance ? sagaInstance.key === key : sagas.hasStarted({ saga, key, tenantId }))
  // The compensation of a saga must not wait behind the failure that causes it.
  if (hasBusinessKey && reactions.some(({ group = defaultGroup }) => group === saga)) state.skip(row)
  const transaction = transactions.begin()
  append({ state, transactions, transaction, now, maxPendingRows: Infinity }, reactions)
  transaction.commit()
}
