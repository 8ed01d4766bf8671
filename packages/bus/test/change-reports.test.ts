import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { createChangeReports } from '../src/features/workflows/scope/change-reports.ts'

const renamed = { step: 'charge', instead: 'bill card' }
const day = 86_400_000

it('counts a job once, and forgets a change a day after the last run that has met it', async () => {
  const clock = manualClock()
  const { report, findings } = createChangeReports(clock)
  report('checkout', 'a', renamed)
  await clock.advance(day - 1)
  for (const id of ['a', 'b']) report('checkout', id, renamed)
  await clock.advance(day - 1)
  expect(findings()).toMatchObject([{ problem: expect.stringContaining('2 jobs, such as a,') }])
  await clock.advance(1)
  expect(findings()).toEqual([])
})

it('keeps ten changes, and does not let one workflow hide another', () => {
  const { report, findings } = createChangeReports(manualClock())
  for (let n = 0; n < 50; n++) report('import', String(n), { step: `row ${String(n)}`, instead: undefined })
  report('checkout', 'a', renamed)
  expect(findings()).toHaveLength(10)
  expect(findings().at(-1)?.problem).toContain('The job a has gone on without the stored step "charge"')
})
