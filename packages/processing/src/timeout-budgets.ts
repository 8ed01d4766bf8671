import type { Clock, TimeoutBudgetOptions } from '@litebus/core'
import { createTimeoutBudget } from '@litebus/core/adapter'
import { processWide } from '@litebus/core/internal'

interface BudgetOptions {
  readonly timeoutBudget: Required<TimeoutBudgetOptions> | undefined
  readonly timeoutBudgetKey?: object
  readonly clock: Clock
}

type TimeoutBudget = ReturnType<typeof createTimeoutBudget>

const timeoutBudgets = processWide('timeoutBudgets', () => new WeakMap<object, TimeoutBudget>())

/** The budget that an earlier processor with the same key has left, or else a full one. */
export function timeoutBudgetOf({
  timeoutBudget,
  timeoutBudgetKey = {},
  clock,
}: BudgetOptions): TimeoutBudget | undefined {
  if (timeoutBudget === undefined) return undefined
  const budget = timeoutBudgets.get(timeoutBudgetKey) ?? createTimeoutBudget(timeoutBudget, clock)
  timeoutBudgets.set(timeoutBudgetKey, budget)
  return budget
}
