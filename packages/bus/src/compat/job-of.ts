import { ArgumentError, type JobContract } from '@litebus/core'
import type { Bus } from '../bus-types.ts'
import type { Job } from '../features/jobs/job.ts'
import type { Jobs } from '../features/jobs/jobs.ts'
import { jobKey } from './symbols.ts'

/**
 * The job with the `id` that `send` or `schedule` returned, through any bus or `LiteBusService` of its service.
 *
 * @throws ArgumentError unless the contract comes from `defineJob`, and the bus sends it to its own service.
 */
export function jobOf<TResult, TTransaction>(
  bus: Bus<TTransaction> | { readonly unwrap: () => Bus<TTransaction> },
  contract: JobContract<unknown, TResult, unknown, never>,
  id: string,
): Job<TResult> {
  const open = (('unwrap' in bus ? bus.unwrap() : bus) as { readonly [jobKey]?: Jobs<unknown>['jobOf'] })[
    jobKey
  ]
  if (open === undefined)
    throw new ArgumentError(
      'expected a bus from createBus or createTestBus, found another value; if it is one, update its @litebus/bus',
    )
  return open(contract, id) as Job<TResult>
}
