import { readFile } from 'node:fs/promises'
import { afterAll, expect, test } from '@jest/globals'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const resources = new AsyncDisposableStack()
afterAll(() => resources.disposeAsync())

const release = resources.use(await checkOutRelease(releases.fourth))
const fourth = resources.use(await createExampleProject(release.folder))
const fifth = resources.use(
  await createExampleProject(resources.use(await checkOutRelease(releases.fifth)).folder),
)
const current = resources.use(await createExampleProject())
const code = await readFile(
  new URL('../../../fixtures/released-programs/fourth-service.ts', import.meta.url),
  'utf8',
)
for (const project of [fourth, fifth, current]) await project.add({ name: 'service', code })

test.each([
  ['an upgrade from the fourth', fourth, current],
  ['a rollback to the fourth', current, fourth],
  ['an upgrade from the fifth', fifth, current],
  ['a rollback to the fifth', current, fifth],
])(
  'encrypted messages, jobs, timers and sagas continue after %s release',
  async (_, before, after) => {
    await using database = await server.createDatabase()
    const ids = await before.run('service', { DATABASE_URL: database.url })
    const printed = await after.run('service', { DATABASE_URL: database.url, JOB_IDS: ids.trim() })
    const failed = { state: 'failed', failure: { code: 'NEGATIVE' } }
    expect(JSON.parse(printed)).toMatchObject({
      steps: ['first', 'second', 'third'],
      reminders: ['timer', 'tick', 'tick'],
      failures: [-2],
      jobs: [{ result: 2 }, failed, { result: 4 }, failed],
      sagas: [
        ['opened', '100', 'due'],
        ['opened', 'noted', '100', 'due'],
      ],
    })
  },
  150_000,
)
