/* What the engines do with a store's explanation of an error; see `MessageStore.explainError`. */
import {
  isLiteBusError,
  type MessageStore,
  type FailureClassifier,
  type FailureCategory,
} from '@litebus/core'
import type { DatabaseCondition } from '@litebus/core/adapter'

type Explaining = Pick<MessageStore, 'explainError'>

/** Whether an error of a store's database means one of these conditions. */
export function hasCondition(
  store: Explaining,
  error: unknown,
  ...conditions: readonly DatabaseCondition[]
): boolean {
  const explained = store.explainError(error)
  return explained !== undefined && conditions.includes(explained.condition)
}

const categoryOfCondition: Readonly<Partial<Record<DatabaseCondition, FailureCategory>>> = {
  deadlock: 'CONFLICT',
  conflict: 'CONFLICT',
  lockTimeout: 'CONFLICT',
  outage: 'DEPENDENCY',
  idleTransaction: 'DEPENDENCY',
}

/** Extends the application's classifier, which goes first, by the explanations of a store. */
export function withStoreErrors(
  store: Explaining,
  classifier: FailureClassifier | undefined,
): FailureClassifier {
  return (error) => {
    const named = classifier?.(error)
    const explained = named === undefined ? store.explainError(error) : undefined
    if (explained === undefined) return named
    const { condition, code } = explained
    // An error of LiteBus keeps its own class, except that a lost race is no outage.
    const isKept = isLiteBusError(error) && condition !== 'deadlock' && condition !== 'conflict'
    const category = isKept ? undefined : categoryOfCondition[condition]
    return category && { category, code }
  }
}
