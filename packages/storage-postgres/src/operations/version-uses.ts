import type { VersionUse } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import type { Run } from '../database/database.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import { timerStages } from '../schema/current/timer-tables.ts'
import { literal, type Names } from '../sql/names.ts'
import { countUses, type Source } from './count-uses.ts'

/** The contract version of a pending timer, as text. The JSON operators would fail for a header that contains NUL. */
export function versionOfTimer(row: string): string {
  return `substring(${row}.message from '"contractVersion": *([0-9]+)')`
}

/** Reads the tables in the order in which messages move through them, so that a version in use is not missed. */
export async function* readVersionUses(
  read: Run,
  { timer, inbox, outbox }: Names,
  maxRows: number | undefined,
): AsyncIterable<VersionUse> {
  const key = { seq: 'bigint' }
  // The offset keeps it one index lookup per row.
  const ofMessage = (columns: string, condition = 'true'): string =>
    `select j.contract_name, ${columns} from ${inbox.message} j where j.seq = m.seq and ${condition} offset 0`
  const group = `coalesce(nullif(${groupOf('j')}, ''), ${literal(defaultGroup)})`
  const sources: Source[] = [
    {
      table: outbox.message,
      key,
      uses: "select m.contract_name, m.contract_version, 'outbox', null where m.body is not null",
    },
    ...timerStages.map((stage) => ({
      table: `(select * from ${timer} m where m.message is not null and ${stage})`,
      key: { key: 'text', contract_name: 'text', tenant: 'text' },
      uses: `select m.contract_name, ${versionOfTimer('m')}::integer, 'timers', null`,
    })),
    { table: inbox.queue, key, uses: ofMessage(`j.contract_version, 'unfinished', ${group}`) },
    { table: inbox.dead, key, uses: ofMessage(`j.contract_version, 'deadLetters', ${group}`) },
    {
      table: `(select * from ${inbox.done} where not payload_deleted)`,
      key: { ended_at: 'timestamptz', ...key },
      uses: ofMessage("coalesce(m.result_version, j.contract_version), 'results', null", "m.result <> ''"),
    },
  ]
  for (const source of sources)
    yield* countUses<VersionUse>(read, source, ['contractName', 'contractVersion', 'place', 'group'], maxRows)
}
