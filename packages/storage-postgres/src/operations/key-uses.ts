import type { KeyUse } from '@litebus/core/adapter'
import { keyOfBytes, keyOfMessage, keyOfOutcome, keyOfText } from '../admin/encrypted-sql.ts'
import type { Run } from '../database/database.ts'
import { timerStages } from '../schema/current/timer-tables.ts'
import type { AxisNames, Names } from '../sql/names.ts'
import { countUses, type Source } from './count-uses.ts'

const errorKeys = (failures: string): string =>
  `select ${keyOfText("e ->> 'm'")}, 'retained' from jsonb_array_elements(${failures}) e where e ->> 'm' is not null`

function sourcesOf(names: AxisNames): Source[] {
  const { axis, message, queue, dead, done, failure } = names
  const ofRow = (table: string, column: string): string =>
    `(select ${column} from ${table} s where s.seq = m.seq)`
  const place = `coalesce(${ofRow(queue, "'unfinished'")}, ${ofRow(dead, "'deadLetters'")}, 'retained')`
  const key = { seq: 'bigint' }
  const text = (column: string): string => `select ${keyOfText(column)}, 'retained' where ${column} <> ''`
  return [
    {
      table: message,
      key,
      uses: `select ${keyOfMessage}, ${place} where m.body is not null
        union select o.id, ${place} from ${keyOfOutcome(names)} o(id) where o.id is not null`,
    },
    {
      table: queue,
      key,
      uses: errorKeys('m.failures') + (axis === 'inbox' ? ` union all ${text('m.progress')}` : ''),
    },
    { table: dead, key, uses: errorKeys('m.failures') },
    { table: done, key, uses: text('m.result') },
    { table: failure, key: { removed_at: 'timestamptz', ...key }, uses: errorKeys('m.failures') },
  ]
}

/** Reads the tables in the order in which content moves through them, so that a key in use is not missed. */
export async function* readKeyUses(read: Run, names: Names): AsyncIterable<KeyUse> {
  const sources: Source[] = [
    ...timerStages.map((stage) => ({
      table: names.timer,
      key: { key: 'text', contract_name: 'text', tenant: 'text' },
      uses: `select ${keyOfBytes('m.body')}, 'timers' where m.body is not null and ${stage}`,
    })),
    {
      table: names.saga,
      key: { key: 'text', saga: 'text', tenant: 'text' },
      uses: `select k, 'sagas' from (select ${keyOfBytes('m.body')}
        union select json_array_elements_text(m.progress -> 'keptKeys')) s (k) where m.body is not null`,
    },
    ...[names.outbox, names.inbox].flatMap(sourcesOf),
    {
      table: names.step,
      key: { id: 'uuid', name: 'text' },
      uses: `select ${keyOfText('m.value')}, 'retained' where m.value <> ''`,
    },
  ]
  for (const source of sources) yield* countUses<KeyUse>(read, source, ['keyId', 'place'])
}
