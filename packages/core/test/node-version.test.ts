import { describe, expect, test } from '@jest/globals'
import { nodeVersionFault } from '../src/node-version.ts'

describe('the version of Node.js', () => {
  test.each(['22.12.0', '24.21.0', '25.9.0'])('%s is refused at import, with instructions', (node) => {
    expect(nodeVersionFault({ node })).toBe(
      `expected Node.js 26 or later for the packages of LiteBus, found ${node}: start the service with a newer one`,
    )
  })

  test.each([
    { node: '26.0.0' },
    { node: '27.1.0-nightly' },
    { node: '24.3.0', bun: '1.5.0' },
    { node: '24.2.0', deno: '2.9.0' },
    undefined,
  ])('%j is supported', (versions) => {
    expect(nodeVersionFault(versions)).toBeUndefined()
  })
})
