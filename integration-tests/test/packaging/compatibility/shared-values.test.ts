import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { checkOutRelease, previousRelease } from '../../../support/compatibility/release-checkout.ts'
import { forPreviousRelease } from '../../../support/compatibility/upgrade-steps.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { mysql, postgres } from '../../../support/services/services.ts'

const servers = { postgres: await postgres(), mysql: await mysql() }
const program = await readFile(
  new URL('../../../fixtures/released-programs/shared-values.ts', import.meta.url),
  'utf8',
)

test.each(['postgres', 'mysql'] as const)(
  'on %s, two running releases finish each other’s jobs, absorb each other’s keys, and store the same bytes',
  async (storage) => {
    await using released = await createExampleProject((await checkOutRelease(previousRelease)).folder)
    await using current = await createExampleProject()
    await using database = await servers[storage].createDatabase()
    const [old, recent] = await Promise.all(
      Object.entries({ old: released, new: current }).map(async ([RELEASE, project]) => {
        await project.add({
          name: 'service',
          code: forPreviousRelease(program.replaceAll('postgres', storage)),
        })
        const printed = await project.run('service', { DATABASE_URL: database.url, RELEASE }, 120_000)
        return JSON.parse(printed) as Record<'calls' | 'results' | 'bodies' | 'warnings', unknown[]>
      }),
    )
    expect(old?.calls.sort()).toEqual(['charge 0', 'charge 2', 'ship 1', 'ship 3'])
    expect(recent?.calls.sort()).toEqual(['charge 1', 'charge 3', 'ship 0', 'ship 2'])
    // A step's date is text if the previous release has written it, or reads it.
    const results = ['new', 'old', 'new', 'old'].map((release) => [release, 'string', 5, 7, true])
    expect([old?.results, recent?.results]).toEqual([results, results])
    expect(recent?.warnings).toContainEqual(expect.stringContaining('its dates are text'))
    expect(recent?.bodies).toEqual(old?.bodies)
  },
  150_000,
)
