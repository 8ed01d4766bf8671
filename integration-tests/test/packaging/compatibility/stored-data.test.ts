import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const code = await readFile(
  new URL('../../../fixtures/released-programs/fourth-service.ts', import.meta.url),
  'utf8',
)

// The fourth release is the first with all of these features.
const cases = Object.entries(releases)
  .slice(3)
  .flatMap(([name, commit]) => [
    { title: `an upgrade from the ${name}`, commit, isRollback: false },
    { title: `a rollback to the ${name}`, commit, isRollback: true },
  ])

test.each(cases)(
  'encrypted messages, jobs, timers and sagas continue after $title release',
  async ({ commit, isRollback }) => {
    const release = await checkOutRelease(commit)
    await using released = await createExampleProject(release.folder)
    await using current = await createExampleProject()
    for (const project of [released, current]) await project.add({ name: 'service', code })
    const [before, after] = isRollback ? [current, released] : [released, current]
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
