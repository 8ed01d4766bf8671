import type { Connection } from './connection.ts'
import { postgresTransportDefaults } from './options.ts'

/** A command of `litebus transport` with the options that locate this transport. It has no credentials. */
export function transportCommand(connection: Connection, command: string): string {
  return `litebus transport ${command} ${transportFlags(connection)}`
}

/** Only those options. */
export function transportFlags({ location, options: { schema } }: Connection): string {
  const [host, port, database = ''] = location()
  const server = `${host.includes(':') && !host.startsWith('/') ? `[${host}]` : encodeURIComponent(host)}:${String(port)}`
  const url = `postgres://${server}/${encodeURI(database)}`
  const line = `--transport-database ${quoted(url)}`
  return schema === postgresTransportDefaults.schema ? line : `${line} --transport-schema ${quoted(schema)}`
}

function quoted(word: string): string {
  return /^[\w./:%-]+$/u.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`
}
