import { describe, expect, test } from '@jest/globals'
import { nodeVersionFault } from '../src/node-version.ts'

describe('the version of Node.js', () => {
  test.each(['18.0.0', '20.20.2', '22.11.9'])('%s is refused at import, with instructions', (found) => {
    expect(nodeVersionFault(found)).toBe(
      `expected Node.js 22.12 or later for the packages of LiteBus, found ${found}: start the service with a newer one`,
    )
  })

  test.each(['22.12.0', '24.0.0', '26.1.0-nightly', undefined])('%s is supported', (found) => {
    expect(nodeVersionFault(found)).toBeUndefined()
  })
})
