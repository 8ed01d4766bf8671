import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { StoreUnavailableError } from '@litebus/core'
import { JobOutput } from '../src/features/jobs/job-output.ts'

function begin() {
  const lease = { id: 'job', sequence: '1', owner: 'worker', generation: '1' }
  const output = new JobOutput(
    {
      lease,
      isAborted: () => false,
      writer: () => undefined,
      clock: manualClock(),
      encrypt: (text) => text,
      limits: { each: 1000, total: 1000 },
      onSkip: () => undefined,
    },
    [],
  )
  const attempt = output.begin('')
  attempt.report('a')
  return { lease, output, attempt }
}

it('output is not written under a newer lease that its handler has adopted', () => {
  const { lease, output } = begin()
  lease.generation = '3'
  expect(output.nextBatch().lease.generation).toBe('1')
})

it('an attempt fails if a lost lease has refused its output', async () => {
  const { output, attempt } = begin()
  output.settle(output.nextBatch(), 'lost')
  await expect(attempt.end()).rejects.toThrow(StoreUnavailableError)
})
