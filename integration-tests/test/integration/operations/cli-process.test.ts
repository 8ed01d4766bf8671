import { execFile } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineJob, silentLogger } from '@litebus/core'
import { onSources } from '../../../support/processes/on-sources.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'

const sourceOf = (path: string): URL => new URL(`../../../../packages/${path}`, import.meta.url)
const litebus = (...args: readonly string[]) =>
  promisify(execFile)(process.execPath, [...onSources, fileURLToPath(sourceOf('cli/src/main.ts')), ...args])

it("prints only JSON although the bus in the storage's module logs to standard output", async () => {
  await using database = await testDatabase('PostgreSQL')
  await using scope = new AsyncDisposableStack()
  const folder = scope.adopt(await mkdtemp(join(tmpdir(), 'module-')), (path) =>
    rm(path, { recursive: true }),
  )
  const options = {
    connection: `${database.url}?target_session_attrs=read-write`,
    schema: database.flags.at(-1),
  }
  await writeFile(
    join(folder, 'app.mjs'),
    `import { createBus } from '${sourceOf('bus/src/index.ts').href}'
    import { postgresStorage } from '${sourceOf('storage-postgres/src/index.ts').href}'
    import { defineContract } from '${sourceOf('core/src/index.ts').href}'
    const { log } = console
    const sends = [defineContract({ name: 'order', version: 1 })]
    export const storage = postgresStorage(${JSON.stringify(options)})
    export const bus = createBus({ storage, sends, logger: { debug: log, info: log, warn: log, error: log } })`,
  )
  const { stdout, stderr } = await litebus('status', '--json', '--storage', join(folder, 'app.mjs'))
  expect(stderr).toContain('target_session_attrs')
  expect(JSON.parse(stdout)).toEqual(expect.any(Object))
})

it('lists blocked keys for a role that may not read the steps of workflows', async () => {
  await using database = await testDatabase('PostgreSQL')
  const job = defineJob<number, undefined>({ name: 'job', version: 1 })
  const failing = defineWorkflow({
    contract: job,
    handle: (_, { step }) => step('a', () => Promise.reject(new Error('closed')), { maxAttempts: 1 }),
  })
  await using bus = createBus({ storage: database.openTables(), handlers: [failing], logger: silentLogger })
  await bus.start()
  const { id } = await bus.send(job, 1, { orderingKey: 'order-7' })
  await bus.send(job, 2, { orderingKey: 'order-7' })
  await bus.jobOf(job, id).wait({ timeoutMs: 30_000 })
  const reader = await database.createLogin('read')
  await database.query(`revoke select on ${database.table('inbox_step')} from ${reader.name}`)
  const { stdout, stderr } = await litebus(
    'blocked-keys',
    '--database',
    reader.url,
    ...database.flags.slice(2),
  )
  expect(stdout).toContain('order-7')
  expect(stderr).toContain(`litebus show ${id}`)
})
