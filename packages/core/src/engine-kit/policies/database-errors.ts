/* What the engines do with a store's explanation of an error; see `MessageStore.explainError`. */
import { isLiteBusError } from '../../api/errors/litebus-error.ts'
import type { DatabaseCondition, DatabaseError } from '../../ports/database-error.ts'
import type { MessageStore } from '../../ports/message-store.ts'
import { hasSqlState, type FailureClassifier } from './classify-failure.ts'
import type { FailureCategory } from './failure.ts'

type Explaining = Pick<MessageStore, 'explainError'>

const conditionOfState: Readonly<Record<string, DatabaseCondition>> = {
  '40P01': 'deadlock',
  '40001': 'conflict',
  '25P03': 'idleTransaction',
  '42501': 'denied',
}

/** The explanation for a store that has none of its own. The released stores for PostgreSQL rely on it. */
function explainSqlState(error: unknown): DatabaseError | undefined {
  const { code, cause } = Object(error) as {
    readonly code?: unknown
    readonly cause?: { readonly code?: unknown } | null
  }
  if (code === '55P03') return { condition: 'lockTimeout', code: 'SQLSTATE_55P03' }
  const [state, condition] =
    Object.entries(conditionOfState).find(([one]) => hasSqlState(error, [one]) || cause?.code === one) ?? []
  return condition && { condition, code: `SQLSTATE_${String(state)}` }
}

/** What an error of a store's database means. */
export function explainErrorOf(store: Explaining, error: unknown): DatabaseError | undefined {
  return store.explainError === undefined ? explainSqlState(error) : store.explainError(error)
}

/** Whether an error of a store's database means one of these conditions. */
export function hasCondition(
  store: Explaining,
  error: unknown,
  ...conditions: readonly DatabaseCondition[]
): boolean {
  const explained = explainErrorOf(store, error)
  return explained !== undefined && conditions.includes(explained.condition)
}

const categoryOfCondition: Readonly<Partial<Record<DatabaseCondition, FailureCategory>>> = {
  deadlock: 'CONFLICT',
  conflict: 'CONFLICT',
  lockTimeout: 'CONFLICT',
  outage: 'DEPENDENCY',
  idleTransaction: 'DEPENDENCY',
}

/** Extends the application's classifier, which goes first, by the explanations of a store that has its own. */
export function withStoreErrors(
  store: Explaining,
  classifier: FailureClassifier | undefined,
): FailureClassifier | undefined {
  if (store.explainError === undefined) return classifier
  return (error) => {
    const named = classifier?.(error)
    const explained = named === undefined ? store.explainError?.(error) : undefined
    if (explained === undefined) return named
    const { condition, code } = explained
    // An error of LiteBus keeps its own class, except that a lost race is no outage.
    const isKept = isLiteBusError(error) && condition !== 'deadlock' && condition !== 'conflict'
    const category = isKept ? undefined : categoryOfCondition[condition]
    return category && { category, code }
  }
}
