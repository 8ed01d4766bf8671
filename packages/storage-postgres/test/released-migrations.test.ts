import { expect, it } from '@jest/globals'
import { currentChecksums, releasedChecksums } from './migration-checksums.ts'

it('keeps every released migration as it was installed', () => {
  expect(currentChecksums).toMatchObject(releasedChecksums)
})
