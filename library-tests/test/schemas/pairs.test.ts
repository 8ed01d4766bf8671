import { describe, expect, it } from '@jest/globals'
import { deliver, type Pair } from '../../support/schemas/delivery.ts'
import { effect3Pairs, effectPairs, exportedEffectPairs } from '../../support/schemas/effect-pairs.ts'
import { arkTypePairs, joiPairs, vinePairs, yupPairs } from '../../support/schemas/other-pairs.ts'
import { valibotPairs, wrappedValibotPairs } from '../../support/schemas/valibot-pairs.ts'
import { zod3Pairs, zodPairs } from '../../support/schemas/zod-pairs.ts'

describe.each<[string, Pair[]]>([
  ['zod', zodPairs],
  ['zod 3', zod3Pairs],
  ['valibot', valibotPairs],
  ['valibot with its JSON Schema', wrappedValibotPairs],
  ['ArkType', arkTypePairs],
  ['Effect', effectPairs],
  ['Effect with its JSON Schema', exportedEffectPairs],
  ['Effect 3', effect3Pairs],
  ['yup', yupPairs],
  ['joi', joiPairs],
  ['VineJS', vinePairs],
])('with %s', (_, pairs) => {
  it.each(pairs)(
    "each attempt gets the schema's result, and no ignored field is stored: %s",
    async (_title, schema, payload) => {
      const { found, expected } = await deliver(schema, payload)
      expect(found).toEqual(expected)
    },
  )
})
