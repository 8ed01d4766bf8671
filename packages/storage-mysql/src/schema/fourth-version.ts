import type { Names } from '../sql/names.ts'
import { createTable } from './tables.ts'

/** The statements of schema version 4. Each can be repeated, and packages that expect version 3 keep working after it. */
export function fourthVersion({ inbox }: Names): readonly string[] {
  return [
    // The business keys of workflows; `KeyEntry` describes the columns.
    createTable(`${inbox.lookup} (id BINARY(16), role VARBINARY(6), name BINARY(16), scope BINARY(16) NOT NULL,
  origin BINARY(16) NOT NULL, position BIGINT NOT NULL, cancelled_by BINARY(16),
  PRIMARY KEY (id, role, name), KEY name (name, role, scope, position))`),
  ]
}
