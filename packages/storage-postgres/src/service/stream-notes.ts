import type { StreamNote, StreamNotes } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'

/** Builds the notes of an installation. */
export function createStreamNotes(database: Database, table: string): StreamNotes {
  const write = async ({ stream, fact, value }: StreamNote, newValue: string): Promise<void> => {
    await database.run(
      'write a note on a stream',
      `insert into ${table} as n (stream, fact, value) values ($1, $2, $3::bigint)
      on conflict (stream, fact) do update set value = ${newValue}, noted_at = excluded.noted_at`,
      [stream, fact, value],
    )
  }
  return {
    async list() {
      const rows = await database.read(
        'list the notes on streams',
        `select stream, fact, value::text, (date_part('epoch', clock_timestamp() - noted_at) * 1000)::text as age from ${table}`,
        [],
      )
      return rows.map(([stream, fact, value, age]) => ({
        stream: String(stream),
        fact: String(fact),
        value: Number(value),
        ageMs: Math.max(0, Number(age)),
      }))
    },
    set: (note) => write(note, 'excluded.value'),
    add: (note) => write(note, 'n.value + excluded.value'),
  }
}
