import type { StreamNote, StreamNotes } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'

/** Builds the notes of an installation. */
export function createStreamNotes(database: Database, table: string): StreamNotes {
  const write = async ({ stream, fact, value, by }: StreamNote, newValue: string): Promise<void> => {
    await database.run(
      'write a note on a stream',
      `insert into ${table} as n (stream, fact, value, actor, reason) values ($1, $2, $3::bigint, $4, $5)
      on conflict (stream, fact) do update set value = ${newValue}, noted_at = excluded.noted_at, actor = $4, reason = $5`,
      [stream, fact, value, by?.actor ?? null, by?.reason ?? null],
    )
  }
  return {
    async list() {
      const rows = await database.read(
        'list the notes on streams',
        `select stream, fact, value::text, (date_part('epoch', clock_timestamp() - noted_at) * 1000)::text as age, actor, reason from ${table}`,
        [],
      )
      return rows.map(([stream, fact, value, age, actor, reason]) => ({
        stream: String(stream),
        fact: String(fact),
        value: Number(value),
        ageMs: Math.max(0, Number(age)),
        ...(actor != null && { by: { actor, reason: String(reason) } }),
      }))
    },
    set: (note) => write(note, 'excluded.value'),
    add: (note) => write(note, 'n.value + excluded.value'),
  }
}
