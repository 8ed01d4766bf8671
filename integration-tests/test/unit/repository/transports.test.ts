import { readdirSync } from 'node:fs'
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
})
