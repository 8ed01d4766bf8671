/** What a statement of the application can do to the transaction in which it runs. */
export type Kind =
  /** A command without SQL, such as a ping or a reset. It cannot commit, but it may roll back. */
  | 'command'
  /** It can end the transaction only by failing. */
  | 'plain'
  /** It is allowed in a transaction. The status of its answer shows whether it has ended the transaction. */
  | 'harmless'
  /** It runs further statements, which the gate cannot see. */
  | 'opaque'
  | 'begin'
  | 'commit'
  | 'rollback'
  | 'savepoint'
  | 'rollbackTo'
  /** It may commit implicitly, as DDL does. Every statement that is not listed has this kind. */
  | 'other'

const kinds: readonly (readonly [RegExp, Kind])[] = [
  [/^(?:select|insert|update|delete|replace|with|do|show|explain|describe|desc|values|table)\b/iu, 'plain'],
  [/^(?:begin\s+not\s+atomic|call|execute|set\s+statement)\b/iu, 'opaque'],
  [/^(?:begin|start\s+transaction)\b/iu, 'begin'],
  [/^commit\b/iu, 'commit'],
  [/^rollback\s+(?:work\s+)?to\b/iu, 'rollbackTo'],
  [/^rollback\b/iu, 'rollback'],
  [/^savepoint\b/iu, 'savepoint'],
  [/^set\b.*\b(?:autocommit|password)\b/isu, 'other'],
  [/^(?:release|set|use|prepare|deallocate|load\s+data|(?:create|drop)\s+temporary)\b/iu, 'harmless'],
]

/** Spaces, parentheses and comments, except those comments that the server executes. */
const lead = /[\s(]+|\/\*(?!M?!).*?\*\/|(?:--\s|#)[^\n]*/suy

/** Sorts a statement by its first words. */
export function kindOf(sql: string): Kind {
  let start = (lead.lastIndex = 0)
  while (lead.test(sql)) start = lead.lastIndex
  const head = sql.slice(start, start + 200)
  return kinds.find(([pattern]) => pattern.test(head))?.[1] ?? 'other'
}

/** Like {@link kindOf}, for a connection that allows several statements in one text. */
export function kindOfScript(sql: string): Kind {
  const kind = kindOf(sql)
  return (kind === 'plain' || kind === 'harmless') && /;\s*\S/u.test(sql) ? 'opaque' : kind
}

/** Whether a later write could belong to another transaction or savepoint than an earlier one. */
export function isBoundary(kind: Kind): boolean {
  return (
    kind === 'begin' ||
    kind === 'commit' ||
    kind === 'rollback' ||
    kind === 'savepoint' ||
    kind === 'rollbackTo'
  )
}
