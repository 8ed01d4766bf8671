import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from '@jest/globals'
import { testedTransports } from '../../../support/transports/tested-transports.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))
const transports = readdirSync(join(root, 'packages')).filter((name) => name.startsWith('transport-'))

describe('every transport of the repository', () => {
  it('is in the matrices of ingress, consumer and path', () => {
    expect([...new Set(testedTransports.map((each) => each.package))].sort()).toEqual(transports.toSorted())
  })

  it('is benchmarked, if it has a broker of its own', () => {
    const measured = readFileSync(join(root, 'benchmarks/src/benchmarks.ts'), 'utf8')
    const remote = testedTransports
      .filter(({ remote, services }) => remote && !services.includes('postgres'))
      .map((each) => each.package.slice(10).replace(/^azure-service-bus$/, 'servicebus'))
    for (const broker of new Set(remote)) {
      expect(measured).toContain(`'relay-${broker}'`)
      expect(measured).toContain(`'ingress-${broker}'`)
    }
  })
})
