import { createConnection } from 'mysql2/promise'
import { queryMysql } from '../../../integration-tests/support/services/mysql/query-mysql.ts'

/** A session of the application. Disposing of it rolls its transaction back. */
export async function openSession(url: string) {
  const connection = await createConnection(url)
  return Object.assign(connection, {
    [Symbol.dispose]: () => {
      connection.destroy()
    },
  })
}

/** The ids of the other sessions in the database of `url` that meet a condition on the process list. */
export async function sessionsIn(url: string, condition = 'TRUE'): Promise<number[]> {
  const rows = await queryMysql(
    url,
    `SELECT id AS id FROM information_schema.processlist WHERE db = DATABASE() AND id <> CONNECTION_ID() AND ${condition}`,
  )
  return rows.map(({ id }) => Number(id))
}

export async function killSessions(url: string, condition?: string): Promise<void> {
  // A session may have ended meanwhile.
  for (const id of await sessionsIn(url, condition))
    await queryMysql(url, 'KILL ?', [id]).catch(() => undefined)
}
