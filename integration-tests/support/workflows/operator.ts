import { silentLogger as logger } from '@litebus/core'
import { createOperations, type OperationsOptions } from '@litebus/operations'
import type { RedrivePace, RedriveRequest } from '@litebus/redrive'
import { rerunsOf } from '../operations/one-action.ts'

/** The tools of an operator who passes the redrive guard. */
export function operatorOf(storage: OperationsOptions['storage'], more: Partial<OperationsOptions> = {}) {
  const options = { storage, logger, principal: 'on-call', credentials: { application: ['app'] }, ...more }
  const operations = createOperations(options)
  return {
    operations,
    reruns: rerunsOf(options),
    stepReruns: rerunsOf(options),
    redrive: async (
      request: RedriveRequest,
      pace: RedrivePace = { stages: [], watchMs: 0, maxFailures: 1000 },
    ) => {
      const plan = await operations.deadLetters.plan(request)
      const approval = {
        approver: 'on-call',
        reason: 'test',
        scope: ['inbox'],
        expiresAt: new Date(Date.now() + 600_000),
      }
      return { ...plan, report: await operations.deadLetters.execute(plan, { ...pace, approval }) }
    },
  }
}
