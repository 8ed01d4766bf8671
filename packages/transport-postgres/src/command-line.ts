import type { Connection } from './connection.ts'
import { postgresTransportDefaults } from './options.ts'

/** A command of `litebus transport` with the options that locate this transport. It has no credentials. */
export function transportCommand({ location, options: { schema } }: Connection, command: string): string {
  const [host, port, database = ''] = location()
  const server = `${host.includes(':') && !host.startsWith('/') ? `[${host}]` : encodeURIComponent(host)}:${String(port)}`
  const url = `postgres://${server}/${encodeURI(database)}`
  const line = `litebus transport ${command} --transport-database ${quoted(url)}`
  return schema === postgresTransportDefaults.schema ? line : `${line} --transport-schema ${quoted(schema)}`
}

function quoted(word: string): string {
  return /^[\w./:%-]+$/u.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`
}
