import { expect, it, jest } from '@jest/globals'
import type { LeaseContext } from '../src/lease/lease-context.ts'
import { ScanState } from '../src/lease/scan-state.ts'
import { sweepWhenDue } from '../src/lease/sweep.ts'
import { namesOf } from '../src/sql/names.ts'

it.each([
  ['leaves the sweep to the leader, until that is gone', {}, 0],
  ['sweeps for unhandled rows, which its leader may filter differently', { except: [] }, 1],
])('a process that stands by %s', async (_, filter, sweeps) => {
  const run = jest.fn(() => Promise.resolve([['{"low":0,"repair":null,"xid":"1"}', '1:1:']]))
  const state = new ScanState()
  const sweep = (hasLeader: boolean) =>
    sweepWhenDue(
      {
        database: { run },
        axis: namesOf('litebus', '').inbox,
        monotonic: () => 0,
        standsBy: () => hasLeader,
      } as unknown as LeaseContext,
      state,
      { owner: 'o', limit: 8, leaseMs: 60_000, maxAttempts: 3, ...filter },
    )
  await sweep(true)
  expect(run).toHaveBeenCalledTimes(sweeps)
  await sweep(false)
  expect(run).toHaveBeenCalledTimes(1)
})
