import { expect, test } from '@jest/globals'
import { jsonSerializer } from '@litebus/core'
import { anatomyOf, typedValues } from '../../../support/payloads/typed-values.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'

describeSeeds((seed) => {
  test('the default serializer reads each value as it was', async () => {
    await fc.assert(
      fc.property(typedValues, (value) => {
        expect(anatomyOf(jsonSerializer.deserialize(jsonSerializer.serialize(value)))).toEqual(
          anatomyOf(value),
        )
      }),
      { numRuns: 4000, seed },
    )
  })
})

describeSeeds((seed) => {
  test('a value of plain JSON has the bytes of JSON.stringify', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(Buffer.from(jsonSerializer.serialize(value)).toString()).toBe(JSON.stringify(value))
      }),
      { numRuns: 1000, seed },
    )
  })
})
