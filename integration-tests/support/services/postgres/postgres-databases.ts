import { Client, DatabaseError, escapeIdentifier } from 'pg'
import type { RunningService } from '../service-definition.ts'

const objectInUse = '55006'

/** A PostgreSQL server on which every space is a database of its own, always in UTF-8. */
export function postgresDatabases(url: string, end: () => Promise<void>): RunningService {
  return {
    url,
    async openSpace(name, template = 'template0') {
      /* A template must have no sessions; template0 never has any, and takes any encoding. */
      await administer(
        url,
        `create database ${name} template ${escapeIdentifier(template)} encoding 'UTF8' lc_collate 'C' lc_ctype 'C'`,
      )
      const own = new URL(url)
      own.pathname = `/${name}`
      return {
        url: own.href,
        prefix: '',
        [Symbol.asyncDispose]: () => dropDatabase(url, name),
      }
    },
    [Symbol.asyncDispose]: end,
  }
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
