import { Client, DatabaseError } from 'pg'
import type { RunningService, ServiceSpace } from '../service-definition.ts'

const objectInUse = '55006'
/** A template must have no sessions; this one never has any, and takes any encoding. */
const emptyTemplate = 'template0'

/**
 * A PostgreSQL server on which every space is a database of its own, always in UTF-8. A space with a schema is a copy of a
 * template that is migrated once, since copying costs a tenth of migrating.
 */
export function postgresDatabases(url: string, end: () => Promise<void>): RunningService {
  const templates = new Map<string, Promise<string>>()
  const resources = new AsyncDisposableStack()
  resources.defer(end)

  async function createTemplate(name: string, schema: string): Promise<string> {
    const template = resources.use(await copyDatabase(url, name, emptyTemplate))
    const { postgresStorage } = await import('@litebus/storage-postgres')
    await using storage = postgresStorage({ connection: template.url, schema, listen: false })
    await storage.schema.migrate()
    return name
  }

  return {
    url,
    async openSpace(name, schema) {
      if (schema === undefined) return copyDatabase(url, name, emptyTemplate)
      const template = templates.get(schema) ?? createTemplate(`${name}_template`, schema)
      templates.set(schema, template)
      return copyDatabase(url, name, await template)
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  }
}

async function copyDatabase(url: string, name: string, template: string): Promise<ServiceSpace> {
  await administer(
    url,
    `create database ${name} template ${template} strategy file_copy encoding 'UTF8' lc_collate 'C' lc_ctype 'C'`,
  )
  const own = new URL(url)
  own.pathname = `/${name}`
  return { url: own.href, prefix: '', [Symbol.asyncDispose]: () => dropDatabase(url, name) }
}

/**
 * `Pool.end()` resolves before its connections are closed. Ending those by force raises an error that nobody listens for,
 * so force is used only after the five seconds that PostgreSQL itself waits for sessions to end.
 */
async function dropDatabase(url: string, name: string): Promise<void> {
  try {
    await administer(url, `drop database if exists ${name}`)
  } catch (error) {
    if (!(error instanceof DatabaseError) || error.code !== objectInUse) throw error
    await administer(url, `drop database if exists ${name} with (force)`)
  }
}

async function administer(url: string, statement: string): Promise<void> {
  const client = new Client({ connectionString: url })
  await client.connect()
  try {
    await client.query(statement)
  } finally {
    await client.end()
  }
}
