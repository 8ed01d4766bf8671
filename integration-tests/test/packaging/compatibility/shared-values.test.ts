import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { checkOutRelease, previousRelease } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { postgres } from '../../../support/services/services.ts'

const server = await postgres()
const program = await readFile(
  new URL('../../../fixtures/released-programs/shared-values.ts', import.meta.url),
  'utf8',
)

test('two running releases finish each other’s jobs, absorb each other’s keys, and store the same bytes', async () => {
  await using released = await createExampleProject((await checkOutRelease(previousRelease)).folder)
  await using current = await createExampleProject()
  await using database = await server.createDatabase()
  const [old, recent] = await Promise.all(
    Object.entries({ old: released, new: current }).map(async ([RELEASE, project]) => {
      await project.add({
        name: 'service',
        code: program,
      })
      const printed = await project.run('service', { DATABASE_URL: database.url, RELEASE }, 120_000)
      return JSON.parse(printed) as Record<'calls' | 'results' | 'bodies' | 'warnings', unknown[]>
    }),
  )
  expect(old?.calls.sort()).toEqual(['charge 0', 'charge 2', 'ship 1', 'ship 3'])
  expect(recent?.calls.sort()).toEqual(['charge 1', 'charge 3', 'ship 0', 'ship 2'])
  const results = ['new', 'old', 'new', 'old'].map((release) => [release, 'object', 5, 7, true])
  expect([old?.results, recent?.results]).toEqual([results, results])
  expect([old?.warnings, recent?.warnings]).toEqual([[], []])
  expect(recent?.bodies).toEqual(old?.bodies)
}, 150_000)
