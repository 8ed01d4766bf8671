import type { NewMessage, TracedErasure } from '@litebus/core/adapter'
import { erases, isSelectedTimer } from '@litebus/core/internal'
import { timerStages } from '../schema/current/timer-tables.ts'
import { keyOfBytes } from '../schema/encrypted-sql.ts'
import type { Names } from '../sql/names.ts'
import type { Row, Run } from '../sql/statement.ts'
import { equals, hasKey, mentionsTrail, type Found, type Source } from './source.ts'

const key = { key: 'text', contract_name: 'text', tenant: 'text' }

/** The triggers and timers that have a message. It is parsed here, since the JSON types of PostgreSQL reject some header values. */
export function timerSources({ timer }: Names, erasure: TracedErasure): Source[] {
  const { tenant, encryptionKey, orderingKey = '', correlationId: wanted = orderingKey } = erasure
  const find = async (
    run: Run,
    keys: readonly Row[],
    lock = '',
  ): Promise<(Found & { readonly place: Row })[]> => {
    const rows = await run(
      `select m.message, ${keyOfBytes('m.body')}, m.key, m.contract_name, m.tenant from ${timer} m where ${hasKey(key)} and m.message is not null ${lock}`,
      [JSON.stringify(keys)],
    )
    return rows
      .filter(([text, keyId]) =>
        isSelectedTimer(erasure, { ...(JSON.parse(String(text)) as NewMessage), keyIds: [keyId] }),
      )
      .map(([, , ...place]) => ({ kind: 'timers', place }))
  }
  return timerStages.map((stage) => ({
    table: timer,
    axis: 'inbox',
    key,
    batchSize: 500,
    isCandidate: (bind) =>
      `${stage} and ${equals('m.tenant', tenant, bind)} and ${equals(keyOfBytes('m.body'), encryptionKey, bind)}
      and (strpos(m.message, ${bind(JSON.stringify(wanted).slice(1))}) > 0 or ${mentionsTrail('m.message', erasure, bind)})`,
    find,
    async erase(run, keys) {
      if (!erases(erasure, 'timers')) return []
      const rows = await find(run, keys, 'order by 3, 4, 5 for update')
      await run(`delete from ${timer} m where ${hasKey(key)}`, [
        JSON.stringify(rows.map(({ place }) => place)),
      ])
      return rows
    },
  }))
}
