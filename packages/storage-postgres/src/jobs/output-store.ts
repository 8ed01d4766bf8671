import type { OutputStore } from '@litebus/core/adapter'
import { outputPageOf } from '@litebus/core/internal'
import { rowByRow } from '../schema/current/function-parts.ts'
import { plainArray, textArray } from '../sql/statement.ts'
import type { JobParts } from './job-store.ts'

/** Builds the output of the jobs of an inbox. */
export function createOutputStore({ database, axis, installation, ready }: JobParts): OutputStore {
  const { output, step } = installation
  const read = async (text: string, values: readonly unknown[]) => {
    await ready()
    return database.read('read the output of jobs', text, values)
  }
  return {
    async append(batches) {
      const leases = batches.map(({ lease }) => lease)
      const entries = batches.flatMap((batch, index) =>
        batch.entries.map((one) => ({ ...one, lease: index + 1 })),
      )
      const [[letters] = []] = await database.run(
        'store the output of jobs',
        `select ${axis.fn('append_output')}($1::bigint[], $2::bigint[], $3::text[], $4::uuid[],
          $5::integer[], $6::integer[], $7::integer[], $8::text[], $9::text[])`,
        [
          ...(['sequence', 'generation', 'owner', 'id'] as const).map((name) =>
            textArray(leases.map((one) => one[name])),
          ),
          ...(['lease', 'position', 'size'] as const).map((name) =>
            plainArray(entries.map((one) => one[name])),
          ),
          ...(['step', 'value'] as const).map((name) => textArray(entries.map((one) => one[name] ?? null))),
        ],
      )
      return batches.map((_, index) =>
        letters?.[index] === 's' ? 'stored' : letters?.[index] === 'b' ? 'busy' : 'lost',
      )
    },
    async read(cursors, limits) {
      const rows = await read(
        `select c.n::text, o.position::text, o.size::text, o.step, o.value
        from unnest($1::uuid[], $2::integer[]) with ordinality c(id, after, n), lateral (
          select o.*, sum(o.size) over (order by o.position rows unbounded preceding) as total from ${output} o
          where o.id = c.id and o.position > c.after order by o.position limit $3::integer) o
        where o.total - o.size < $4::integer`,
        [
          plainArray(cursors.map(({ id }) => id)),
          plainArray(cursors.map(({ after }) => after)),
          limits.maxEntries,
          limits.maxBytes,
        ],
      )
      const found = Map.groupBy(rows, ([n]) => Number(n))
      return cursors.map((_, index) => {
        const entries = (found.get(index + 1) ?? []).map(([, position, size, name, value]) => ({
          position: Number(position),
          size: Number(size),
          step: String(name),
          value: value ?? undefined,
        }))
        return outputPageOf(
          entries.sort((a, b) => a.position - b.position),
          limits,
        )
      })
    },
    async summarize(id) {
      const rows = await read(
        `select step, max(position)::text, sum(size)::text from ${output} where id = $1::uuid group by step`,
        [id],
      )
      return rows.map(([name, position, size]) => ({
        step: String(name),
        position: Number(position),
        size: Number(size),
      }))
    },
    async countChildren(ids) {
      const rows = await read(
        `select c.id::text, s.count::text from unnest($1::uuid[]) c(id), lateral (
          select sum(cardinality(s.children)) as count from ${step} s where s.id = c.id ${rowByRow}) s where s.count > 0`,
        [plainArray(ids)],
      )
      const counts = new Map(rows.map(([id, count]) => [id, Number(count)]))
      return ids.map((id) => counts.get(id) ?? 0)
    },
  }
}
