import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import { standaloneExamples } from '../../../support/readmes/read-examples.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const programs = (await standaloneExamples())
  .filter(({ name, code }) => /^docs-(?:guides|concepts)-/.test(name) && /create(?:Test)?Bus\(\{/.test(code))
  .filter(({ code }) => !code.includes('partitionedStorage'))

/** Gives each bus of a program a storage on MySQL, with tables of its own. */
const onMysql = (code: string): string => `
  import { mysqlStorage } from '@litebus/storage-mysql'
  let storages = 0
  const onMysql = () => mysqlStorage({ connection: process.env.MYSQL_URL, tablePrefix: \`guide\${++storages}_\`, isolation: 'read committed' })
  ${code.replaceAll('createTestBus({', 'createTestBus({ storage: onMysql(),').replaceAll('memoryStorage()', 'onMysql()')}`

let project: ExampleProject

beforeAll(async () => {
  project = await createExampleProject()
  for (const { name, code } of programs) await project.add({ name, code: onMysql(code) })
})

afterAll(async () => {
  await project[Symbol.asyncDispose]()
})

await describeWithServices('the programs of the guides on MySQL', ['mysql'], ({ mysql }) => {
  test.each(programs)(
    '$name prints what its page says',
    async ({ name, output }) => {
      await using database = await mysql.migratedDatabase('guide1_')
      expect(await project.run(name, { MYSQL_URL: database.url }, 280_000)).toBe(output ?? '')
    },
    300_000,
  )
})
