import type { RerunCopies, RerunTerms } from '@litebus/core/adapter'
import type { AxisNames } from '../sql/names.ts'
import type { JobParts } from './job-store.ts'

/** Builds the terms of the copies that reruns have stored in an inbox. */
export function createRerunCopies({ database, axis, ready }: JobParts): RerunCopies {
  return {
    async read(ids) {
      await ready()
      const rows = await database.read(
        'read the terms of a rerun',
        `select id::text, json_build_object('originalId', rerun_of, 'sends', rerun_sends, 'withheld', coalesce(rerun_withheld, '{}'))::text
        from ${axis.message} where id = any ($1::uuid[]) and rerun_sends is not null`,
        [ids],
      )
      return new Map(rows.map(([id, terms]) => [String(id), JSON.parse(String(terms)) as RerunTerms]))
    },
    async setWithheld(id, withheld) {
      await database.run(
        'count withheld sends',
        `update ${axis.message} set rerun_withheld = coalesce(rerun_withheld, '{}') || $2::text::jsonb
        where id = $1::uuid and set_config('lock_timeout', '1s', true) is not null`,
        [id, JSON.stringify(withheld)],
      )
    },
  }
}

/** Gives the terms of the row `$1` to the rows `$2`, which replace it in other groups. */
export function forwardRerunTerms({ message }: AxisNames): string {
  return `update ${message} m set rerun_of = o.rerun_of, rerun_sends = o.rerun_sends, rerun_withheld = o.rerun_withheld
    from ${message} o where o.id = $1::uuid and m.id = any ($2::uuid[]) and m.rerun_sends is null`
}
