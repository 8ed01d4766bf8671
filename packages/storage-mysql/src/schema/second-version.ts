import type { Names } from '../sql/names.ts'
import { createTable } from './tables.ts'

/** The statements of schema version 2. Each can be repeated, and packages that expect version 1 keep working after it. */
export function secondVersion({ inbox }: Names): readonly string[] {
  return [
    // The output of jobs. `kind` is the index in `outputKinds`.
    createTable(`${inbox.output} (home BINARY(16), position INT, kind TINYINT NOT NULL, step BLOB NOT NULL,
  value LONGBLOB NOT NULL, PRIMARY KEY (home, position))`),
  ]
}
