import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { forRelease2, upgraded } from '../../../support/compatibility/upgrade-steps.ts'
import { mysql, postgres } from '../../../support/services/services.ts'

const servers = { postgres: await postgres(), mysql: await mysql() }
const program = await readFile(
  new URL('../../../fixtures/released-programs/resumable-jobs.ts', import.meta.url),
  'utf8',
)

test.each(['postgres', 'mysql'] as const)(
  'on %s, the jobs that a resumable handler has begun end as workflows, and repeat no step',
  async (storage) => {
    await using released = await createExampleProject((await checkOutRelease(releases.twelfth)).folder)
    await using current = await createExampleProject()
    const code = program.replaceAll('postgres', storage)
    await released.add({ name: 'service', code: forRelease2(code) })
    await current.add({ name: 'service', code: upgraded(code) })
    await using database = await servers[storage].createDatabase()
    const env = { DATABASE_URL: database.url }

    const begun = JSON.parse(await released.run('service', env)) as { ids: string[]; calls: string[] }
    expect(begun.calls).toEqual([
      ...['child: charge', 'child: receipt'],
      ...['compensated: charge', 'compensated: receipt', 'compensated: refund', 'compensated: reserve'],
      ...['sleeping: charge', 'sleeping: receipt'],
    ])
    const ended = (refund: string | null, child: string) => ({
      state: 'succeeded',
      result: ['charge by resumable', refund, child, 'ship by workflow'],
    })
    expect(JSON.parse(await current.run('service', { ...env, JOB_IDS: begun.ids.join() }))).toMatchObject({
      // A resumable handler has not recorded the order of its steps.
      findings: expect.arrayContaining([
        expect.objectContaining({ severity: 'unchecked', problem: expect.stringContaining('resumable') }),
      ]),
      calls: ['child: ship', 'compensated: ship', 'sleeping: ship'],
      jobs: [ended(null, 'succeeded'), ended(null, 'succeeded'), ended('refund by resumable', 'failed')],
    })
  },
  150_000,
)
