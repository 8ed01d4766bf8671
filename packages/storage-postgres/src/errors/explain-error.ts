import type { DatabaseCondition, DatabaseError } from '@litebus/core/adapter'
import { hasSqlState } from '@litebus/core/internal'

const conditionOfState: Readonly<Record<string, DatabaseCondition>> = {
  '40P01': 'deadlock',
  '40001': 'conflict',
  '25P03': 'idleTransaction',
  '42501': 'denied',
}

/** Implements `MessageStore.explainError`. */
export function explainError(error: unknown): DatabaseError | undefined {
  const { code, cause } = Object(error) as {
    readonly code?: unknown
    readonly cause?: { readonly code?: unknown } | null
  }
  if (code === '55P03') return { condition: 'lockTimeout', code: 'SQLSTATE_55P03' }
  const [state, condition] =
    Object.entries(conditionOfState).find(([one]) => hasSqlState(error, [one]) || cause?.code === one) ?? []
  return condition && { condition, code: `SQLSTATE_${String(state)}` }
}
