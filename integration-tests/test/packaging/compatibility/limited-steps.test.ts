import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { checkOutRelease, previousRelease } from '../../../support/compatibility/release-checkout.ts'
import { upgraded } from '../../../support/compatibility/upgrade-steps.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { mysql, postgres } from '../../../support/services/services.ts'

const servers = { postgres: await postgres(), mysql: await mysql() }
const program = await readFile(
  new URL('../../../fixtures/released-programs/limited-steps.ts', import.meta.url),
  'utf8',
)

test.each(['postgres', 'mysql'] as const)(
  'on %s, steps that wait in a held group go on after an upgrade and after a rollback, but not before the end of the hold',
  async (storage) => {
    await using released = await createExampleProject((await checkOutRelease(previousRelease)).folder)
    await using current = await createExampleProject()
    const code = program.replaceAll('postgres', storage)
    await released.add({ name: 'service', code: upgraded(code) })
    await current.add({ name: 'service', code: upgraded(code) })

    for (const [first, second] of [
      [released, current],
      [current, released],
    ] as const) {
      await using database = await servers[storage].createDatabase()
      await first.run('service', { DATABASE_URL: database.url })
      const output = await second.run('service', { DATABASE_URL: database.url, CONTINUES: '1' })
      expect(JSON.parse(output)).toEqual({ early: [], late: ['a', 'b', 'c'], deadLetters: [] })
    }
  },
  150_000,
)
