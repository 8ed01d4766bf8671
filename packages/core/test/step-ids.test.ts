import { expect, it } from '@jest/globals'
import { identityOfStep } from '../src/util/ids/deterministic-ids.ts'

it('gives a step the id that release 1.3 gave it', () => {
  expect(identityOfStep({ messageId: 'm', handler: 'checkout' }, 'charge', 0)).toEqual({
    handler: 'checkout (step 0:charge)',
    stepId: '0b396716-637c-56a3-9a45-627a3d3be0bd',
  })
})
