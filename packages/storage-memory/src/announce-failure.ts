import { definedOptions, type GroupSubscription, type NewMessage } from '@litebus/core/adapter'
import {
  cancelledByOperator,
  defaultGroup,
  failureBody,
  failurePrefix,
  repeatedStart,
} from '@litebus/core/internal'
import { append } from './append.ts'
import type { AxisState } from './axis-state.ts'
import { freeId } from './free-id.ts'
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
  const contractName = failurePrefix + message.contractName
  const groups = new Map(subscribersOf(contractName).map(({ group, lineage = group }) => [lineage, group]))
  const last = failures.at(-1)
  const isRepeatedStart = last?.category === repeatedStart.category && repeatedStart.codes.includes(last.code)
  if (message.rerunId !== undefined) return
  if (isRepeatedStart) {
    state.skip(row)
    return
  }
  if (groups.size === 0 || last === undefined || last.code === cancelledByOperator.code) return
  const { originalId: messageId = message.id, contractVersion, tenantId, trace, headers } = message
  const { category, code, text } = last
  const failure = { category, code, ...(text !== undefined && { text }) }
  const body = failureBody(
    { messageId, orderingKey: message.orderingKey, group: message.group ?? defaultGroup, attempts, failure },
    message.body,
  )
  const { orderingKey: key, causationId = '', sagaInstance } = message
  const reactions = [...groups].map(([lineage, group]) =>
    definedOptions<NewMessage>({
      id: freeId(state.byId, `failure ${messageId} ${lineage}`),
      contractName,
      contractVersion,
      body,
      tenantId,
      trace,
      headers,
      group: group === defaultGroup ? undefined : group,
      lineage: lineage === group ? undefined : lineage,
      correlationId: message.correlationId ?? message.sourceId ?? messageId,
      causationId: messageId,
      sagaInstance,
      sagaRequests: message.sagaRequests,
      ...(group === sagaInstance?.saga && { orderingKey: sagaInstance.key, hasSagaKey: true }),
    }),
  )
  // Older packages record no instance.
  const saga = sagaInstance?.saga ?? state.byId.get(causationId)?.message.group ?? ''
  const hasBusinessKey =
    key !== undefined && (sagaInstance ? sagaInstance.key === key : sagas.hasStarted({ saga, key, tenantId }))
  // The compensation of a saga must not wait behind the failure that causes it.
  if (hasBusinessKey && [...groups.values()].includes(saga)) state.skip(row)
  const transaction = transactions.begin()
  append({ state, transactions, transaction, now, maxPendingRows: Infinity }, reactions)
  transaction.commit()
}
