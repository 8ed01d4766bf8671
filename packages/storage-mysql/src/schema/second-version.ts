import type { Names } from '../sql/names.ts'
import { createTable } from './tables.ts'

/** The statements of schema version 2. Each can be repeated, and packages that expect version 1 keep working after it. */
export function secondVersion({ inbox }: Names): readonly string[] {
  return [
    // The output of jobs. A reset has no `value`.
    createTable(`${inbox.output} (id BINARY(16), position INT, size INT NOT NULL, step BLOB NOT NULL,
  value MEDIUMBLOB, PRIMARY KEY (id, position))`),
  ]
}
