/* Instances take turns at a simulated broker; see docs/contributing/model-test.md. */
import { expect, it } from '@jest/globals'
import { brokers, historiesOn } from '../../../support/key-order/history.ts'
import { runHistory } from '../../../support/key-order/run-history.ts'
import { fc, runsOf } from '../../../support/random/fast-check.ts'

it.each(brokers)(
  'each key takes effect in order, nothing is lost, and the work ends: %s',
  async (broker) => {
    const property = fc.property(historiesOn(broker), async (history) => {
      expect(await runHistory(history)).toEqual([])
    })
    const numRuns = runsOf(broker.startsWith('quorum') ? 2000 : 500)
    await fc.assert(property, {
      numRuns,
      noDefaultPlugins: true,
      plugins: [fc.defaultReporter({ includeErrorInReport: true })],
    })
  },
  600_000,
)
