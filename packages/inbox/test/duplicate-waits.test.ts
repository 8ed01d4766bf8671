import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { DuplicateInFlightError, noTelemetry, silentLogger } from '@litebus/core'
import { createGivenUpLog } from '@litebus/core/internal'
import { createDuplicateWaits } from '../src/duplicate-waits.ts'
import { createWaits } from '../src/waits.ts'

it('spreads the next runs of messages whose follow-ups have collided', async () => {
  const clock = manualClock()
  const givenUp = createGivenUpLog({
    logger: silentLogger,
    telemetry: noTelemetry,
    scope: 'LiteBus.Inbox',
    clock,
  })
  let draws = 0
  const wait = createDuplicateWaits(
    createWaits(clock, undefined, undefined),
    givenUp,
    () => (draws++ % 2) / 2,
  )
  const collide = () => Promise.all(['a', 'b'].map((id) => wait(id, new DuplicateInFlightError('taken', []))))
  expect(await collide()).toMatchObject([{ delayMs: 500 }, { delayMs: 750 }])
  await clock.advance(60_000)
  expect(await collide()).toMatchObject([{ delayMs: 15_000 }, { delayMs: 22_500 }])
})
