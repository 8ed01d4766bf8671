import { grantLike } from '../grants.ts'
import type { Names } from '../names.ts'

/** Who does each piece of periodic work. Unlogged: after a crash, the first instance that asks does it again. */
export function choreTable(names: Names): readonly string[] {
  return [
    `create unlogged table ${names.chore} (
  id text collate "C" primary key,
  holder text not null,
  started_at timestamptz not null,
  held_until timestamptz not null,
  result json,
  result_at timestamptz
) with (fillfactor = 50)`,
    grantLike(names.sleeper, names.chore),
  ]
}
