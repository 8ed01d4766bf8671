import { expect, it } from '@jest/globals'
import { checkOptions } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { resolveDedup } from '../src/dedup-options.ts'

it.each([
  [200, 1200],
  [1000, 2000],
  [30_000, 60_000],
])('an execution budget of %i ms gets a valid default dedup lease of %i ms', (executionBudgetMs, leaseMs) => {
  const checks = checkOptions()
  const context = { transport: { system: 'test' }, source: 'orders', executionBudgetMs, handlers: [] }
  expect(resolveDedup(checks, { store: memoryStorage().dedup }, context)?.leaseMs).toBe(leaseMs)
  expect(checks.faults).toEqual([])
})

it.each([
  [{ dedupRetentionMs: -1 }, 'expected dedup.retention.dedupRetentionMs to be milliseconds'],
  [{ dedupRetentionMs: 5, retentionMs: 5 }, 'expected no option dedup.retention.retentionMs'],
])('rejects a retention of %j', (retention, fault) => {
  const checks = checkOptions()
  const context = { transport: { system: 'test' }, source: 'orders', executionBudgetMs: 1000, handlers: [] }
  resolveDedup(checks, { store: memoryStorage().dedup, retention }, context)
  expect(checks.faults).toEqual([expect.stringContaining(fault)])
})
