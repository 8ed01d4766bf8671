import { expect, it, jest } from '@jest/globals'
import type { StepOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { silentLogger } from '@litebus/core'
import pg from 'pg'
import { testStorage } from '../../../support/storages/tested-storages.ts'
import { paging, summarize } from '../../../support/workflows/paging.ts'

const limits = {
  rateLimit: { max: 1e6, perMs: 1000 },
  globalConcurrency: 5,
  tenantLimits: { concurrency: 2 },
}

/** The statements from the first call of a workflow until its eleventh. */
async function statementsOfTenSteps(options: StepOptions, hasGroup: boolean): Promise<number> {
  await using data = await testStorage('PostgreSQL')
  using query = jest.spyOn(pg.Client.prototype, 'query')
  const counts: number[] = []
  await using bus = await createTestBus({
    ...data.forTestBus(),
    logger: silentLogger,
    groups: hasGroup ? { ai: { ...limits, stepsOnly: true } } : {},
    handlers: [paging(() => counts.push(query.mock.calls.filter(isOfSteps).length), options)],
  })
  await bus.deliver(summarize, 11, { tenantId: 'acme' })
  return Number(counts[10]) - Number(counts[0])
}

/** Leaves out the statements that a slow run makes every second. */
function isOfSteps([given]: readonly unknown[]): boolean {
  return /ticket|checkpoint|save_step/u.test(typeof given === 'string' ? given : JSON.stringify(given))
}

it('on PostgreSQL, a step without a limit costs no further statement, and one without a backlog three', async () => {
  const plain = await statementsOfTenSteps({}, false)
  expect(plain).toBeGreaterThanOrEqual(10)
  expect(await statementsOfTenSteps({}, true)).toBe(plain)
  expect(await statementsOfTenSteps({ limitsOf: 'ai' }, true)).toBe(plain + 30)
})
