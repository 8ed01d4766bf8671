import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { checkOutRelease, releasesFrom } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { forRelease, upgraded } from '../../../support/compatibility/upgrade-steps.ts'
import { mysql, postgres } from '../../../support/services/services.ts'

const servers = { postgres: await postgres(), mysql: await mysql() }
const program = await readFile(
  new URL('../../../fixtures/released-programs/waiting-workflows.ts', import.meta.url),
  'utf8',
)

test.each(
  releasesFrom('thirteenth').flatMap((release) =>
    (['postgres', 'mysql'] as const).map((storage) => ({ ...release, storage })),
  ),
)(
  'on $storage, the jobs that the $name release has left in each kind of wait continue, and repeat no step',
  async ({ commit, storage }) => {
    await using released = await createExampleProject((await checkOutRelease(commit)).folder)
    await using current = await createExampleProject()
    const code = program.replaceAll('postgres', storage)
    await released.add({ name: 'service', code: forRelease(commit, code) })
    await current.add({ name: 'service', code: upgraded(code) })
    await using database = await servers[storage].createDatabase()
    const env = { DATABASE_URL: database.url }

    const ids = await released.run('service', env)
    const ended = {
      ...{ sleep: 'slept', backoff: 'shipped', signal: 'received', child: 'succeeded' },
      // The second had already compensated for its child.
      ...{ 'failing child': 'refunded', 'failed child': 'refunded' },
    }
    const deadLetters = ['litebus.signal:paid', 'pack', 'pack']
    expect(JSON.parse(await current.run('service', { ...env, JOB_IDS: ids }))).toEqual([
      {
        cancellation: 'refused',
        jobs: { ...ended, 'keyed signal': 'waiting', cancelled: 'waiting' },
        deadLetters,
        calls: ['failing child: refund'],
      },
      {
        cancellation: 'cancelled',
        jobs: { ...ended, 'keyed signal': 'received', cancelled: 'cancelled' },
        deadLetters,
        calls: ['cancelled: refund'],
      },
    ])
  },
  150_000,
)
