import { expect, test } from '@jest/globals'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { deliver } from '../../support/schemas/delivery.ts'
import { builders, plansWithPayloads } from '../../support/schemas/generated-schemas.ts'

test.each(builders)(
  'each attempt gets the result of a generated schema of %s, and no ignored field is stored',
  async (_, build) => {
    const property = fc.property(plansWithPayloads, async ([plan, payload]) => {
      const { found, expected } = await deliver(build(plan), payload)
      expect(found).toEqual(expected)
    })
    await fc.assert(property, { numRuns: 25 })
  },
)
