import { expect, it } from '@jest/globals'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace } from '../src/index.ts'
import { bench, source } from './arrange.ts'

useVirtualTime()

it.each([
  [2, []],
  [3, [source]],
])('with 2 dead letters read and %i reported, these places are cut off: %j', async (ready, cutOff) => {
  const { park, redrive, transport } = bench()
  await park(2)
  const counting = { ...transport, depthOf: () => Promise.resolve({ ready, consumers: 0 }) }
  const places = [brokerPlace({ transport: counting, source, quietMs: 20 })]
  expect(await redrive({ places }).groups()).toMatchObject({ groups: [{ count: 2 }], cutOff })
})
