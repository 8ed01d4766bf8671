import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { mysql, postgres } from '../../../support/services/services.ts'

const servers = { postgres: await postgres(), mysql: await mysql() }
const program = await readFile(
  new URL('../../../fixtures/released-programs/fourth-service.ts', import.meta.url),
  'utf8',
)

const casesOf = (storage: keyof typeof servers, skipped: number) =>
  Object.entries(releases)
    .slice(skipped)
    .flatMap(([name, commit]) => [
      { title: `an upgrade from the ${name}`, commit, storage, isRollback: false },
      { title: `a rollback to the ${name}`, commit, storage, isRollback: true },
    ])
// The fourth release is the first with all of these features, and the tenth is the first with MySQL.
const cases = [...casesOf('postgres', 3), ...casesOf('mysql', 9)]

test.each(cases)(
  'encrypted messages, jobs, timers and sagas continue after $title release on $storage',
  async ({ commit, storage, isRollback }) => {
    const code = program.replaceAll('postgres', storage)
    const release = await checkOutRelease(commit)
    await using released = await createExampleProject(release.folder)
    await using current = await createExampleProject()
    for (const project of [released, current]) await project.add({ name: 'service', code })
    const [before, after] = isRollback ? [current, released] : [released, current]
    await using database = await servers[storage].createDatabase()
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
