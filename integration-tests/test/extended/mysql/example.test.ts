import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from '@jest/globals'
import { onSources } from '../../../support/processes/on-sources.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'

const main = fileURLToPath(new URL('../../../../examples/quickstart/src/mysql/main.ts', import.meta.url))
const run = (env: NodeJS.ProcessEnv) =>
  promisify(execFile)(process.execPath, [...onSources, main], { env, timeout: 240_000 })

test('the example for MySQL says what it needs if it has no URL', async () => {
  await expect(run({})).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining('MYSQL_URL') })
}, 60_000)

await describeWithServices('the example for MySQL', ['mysql'], ({ mysql }) => {
  test('issues one invoice for each order, and drops only its own tables', async () => {
    await using database = await mysql.createDatabase()
    await queryMysql(database.url, 'CREATE TABLE orders (id INT)')
    const { stdout } = await run({ MYSQL_URL: database.url })
    expect(stdout).toContain('has confirmed 80 messages')
    expect(stdout).toContain('killed with SIGKILL')
    expect(stdout).toContain('1 poison message')
    expect(stdout).toMatch(/orders 40, invoices 40, lost 0\n$/)
    expect((await queryMysql(database.url, 'SHOW TABLES')).flatMap(Object.values)).toEqual(['orders'])
  }, 250_000)
})
