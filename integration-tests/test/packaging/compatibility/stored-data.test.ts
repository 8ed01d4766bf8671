import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import {
  checkOutRelease,
  previousRelease,
  releasesFrom,
  type releases,
} from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { forRelease, upgraded } from '../../../support/compatibility/upgrade-steps.ts'
import { mysql, postgres } from '../../../support/services/services.ts'

const servers = { postgres: await postgres(), mysql: await mysql() }
const casesOf = (storage: keyof typeof servers, first: keyof typeof releases) => [
  ...releasesFrom(first).map(({ name, commit }) => ({
    title: `an upgrade from the ${name}`,
    commit,
    storage,
    isRollback: false,
  })),
  { title: 'a rollback to the previous', commit: previousRelease, storage, isRollback: true },
]
// The fourth release is the first with all of these features, and the tenth is the first with MySQL.
const cases = [...casesOf('postgres', 'fourth'), ...casesOf('mysql', 'tenth')]

/** Runs a program of `fixtures/released-programs` on one release, then on the other, and returns what it printed last. */
async function handOver(
  file: string,
  { commit, storage, isRollback }: (typeof cases)[number],
): Promise<unknown> {
  const program = await readFile(
    new URL(`../../../fixtures/released-programs/${file}`, import.meta.url),
    'utf8',
  )
  const code = program.replaceAll('postgres', storage)
  const release = await checkOutRelease(commit)
  await using released = await createExampleProject(release.folder)
  await using current = await createExampleProject()
  await released.add({ name: 'service', code: forRelease(commit, code) })
  await current.add({ name: 'service', code: upgraded(code) })
  const [before, after] = isRollback ? [current, released] : [released, current]
  await using database = await servers[storage].createDatabase()
  const ids = await before.run('service', { DATABASE_URL: database.url })
  return JSON.parse(await after.run('service', { DATABASE_URL: database.url, JOB_IDS: ids.trim() }))
}

test.each(cases)(
  'encrypted messages, jobs, timers and sagas continue after $title release on $storage',
  async (change) => {
    const failed = { state: 'failed', failure: { code: 'NEGATIVE' } }
    expect(await handOver('fourth-service.ts', change)).toMatchObject({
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

test.each([...casesOf('postgres', 'eleventh'), ...casesOf('mysql', 'eleventh')])(
  'jobs sent by hand, repaired workflows and leases on write continue after $title release on $storage',
  async (change) => {
    expect(await handOver('eleventh-service.ts', change)).toMatchObject({
      isRepeat: true,
      ran: ['claimed 9', 'manual 7', 'ship 1', 'ship 2'],
      jobs: [7, [0, 1, 1], [2, 2, 2], 9].map((result) => ({ state: 'succeeded', result })),
    })
  },
  150_000,
)
