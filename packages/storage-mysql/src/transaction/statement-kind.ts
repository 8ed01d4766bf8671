/** What a statement of the application can do to the transaction in which it runs. */
export type Kind =
  /** A command without SQL, such as a ping or a reset. It cannot commit, but it may roll back. */
  | 'command'
  /**
   * It writes nothing, and must find the session as the previous statement has left it. It prepares or closes a statement,
   * or asks for the outcome of the previous one.
   */
  | 'inert'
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
  [/^select\s+(?:row_count|found_rows)\(\s*\)(?:\s+(?:as\s+)?`?\w+`?)?\s*;?\s*$/iu, 'inert'],
  [/^(?:show\s+(?:warnings|errors)|get\s+(?:current\s+)?diagnostics)\b/iu, 'inert'],
  [
    /^(?:select|insert|update|delete|replace|with|do|show|explain|describe|desc|values|table|signal)\b/iu,
    'plain',
  ],
  [/^(?:begin\s+not\s+atomic|call|execute|set\s+statement)\b/iu, 'opaque'],
  [/^(?:begin|start\s+transaction)\b/iu, 'begin'],
  [/^commit\b/iu, 'commit'],
  [/^rollback\s+(?:work\s+)?to\b/iu, 'rollbackTo'],
  [/^rollback\b/iu, 'rollback'],
  [/^savepoint\b/iu, 'savepoint'],
  [/^(?:release|set|use|prepare|deallocate|drop\s+prepare|load\s+(?:data|xml))\b/iu, 'harmless'],
  [/^(?:create(?:\s+or\s+replace)?|drop)\s+temporary\b/iu, 'harmless'],
]

/** Spaces, parentheses and comments, except those comments that the server executes. */
const lead = /[\s(]+|\/\*(?!M?!).*?\*\/|(?:--(?=\s)|#)[^\n]*/suy

/** The beginning of a literal, a quoted name or a comment, or a delimiter of a comment that the server executes. */
const opening = /['"`#]|--(?=\s)|\/\*(?:M?!\d*)?|\*\//gu

/** An assignment that commits: to a password, or to `autocommit` in any scope. */
const committing =
  /(?:^set|,)\s*(?:password\s*(?::?=|for\b|to\b)|(?:(?:global|session|local|persist)\s+|@@(?:\w+\s*\.\s*)?)?autocommit\s*:?=)/iu

/** The position after the quote that closes the one at `from`. A doubled quote counts as the start of another literal. */
function endOfQuoted(sql: string, from: number, hasEscapes: boolean): number {
  for (let at = from + 1; at < sql.length; at += 1) {
    if (sql[at] === sql[from]) return at + 1
    if (hasEscapes && sql[at] === '\\') at += 1
  }
  return sql.length
}

/** The text without its comments and the contents of its literals. A quoted name stays only if it is a single word. */
function codeOf(sql: string, hasEscapes: boolean): string {
  let code = ''
  for (let from = 0; ;) {
    opening.lastIndex = from
    const found = opening.exec(sql)
    if (found === null) return code + sql.slice(from)
    const [{ index }, [token]] = [found, found]
    const after = (end: string): number => {
      const at = sql.indexOf(end, index + token.length)
      return at === -1 ? sql.length : at + end.length
    }
    code += sql.slice(from, index)
    if (token === '`') code += ` ${/^`(\w+)`$/u.exec(sql.slice(index, (from = after('`'))))?.[1] ?? '?'} `
    else if (token === "'" || token === '"') {
      from = endOfQuoted(sql, index, hasEscapes)
      code += '?'
    } else {
      from =
        token === '/*' ? after('*/') : token === '#' || token === '--' ? after('\n') : index + token.length
      code += ' '
    }
  }
}

/**
 * Sorts a statement by its first words, and a SET also by the names that it assigns. `hasEscapes` is false in a session
 * with the mode NO_BACKSLASH_ESCAPES.
 */
export function kindOf(sql: string, hasEscapes = true): Kind {
  let start = (lead.lastIndex = 0)
  while (lead.test(sql)) start = lead.lastIndex
  const head = sql.slice(start, start + 200)
  const kind = kinds.find(([pattern]) => pattern.test(head))?.[1] ?? 'other'
  // The pattern for a question about the previous statement has seen only the head.
  if (kind === 'inert' && sql.length > start + head.length) return 'plain'
  const isSet = kind === 'harmless' && /^set\b/iu.test(head)
  return isSet && committing.test(codeOf(sql.slice(start), hasEscapes).replaceAll(/@@\s+/gu, '@@'))
    ? 'other'
    : kind
}

/** Like {@link kindOf}, for a connection that allows several statements in one text. */
export function kindOfScript(sql: string, hasEscapes = true): Kind {
  const kind = kindOf(sql, hasEscapes)
  const further = /;\s*\S/u
  const isSimple = kind === 'inert' || kind === 'plain' || kind === 'harmless'
  return isSimple && further.test(sql) && further.test(codeOf(sql, hasEscapes)) ? 'opaque' : kind
}

/**
 * Whether a statement begins or ends a transaction or savepoint. A call that began before such a statement was answered
 * may have been meant for other work than that which is open now, so the gate refuses it.
 */
export function isBoundary(kind: Kind): boolean {
  return (
    kind === 'begin' ||
    kind === 'commit' ||
    kind === 'rollback' ||
    kind === 'savepoint' ||
    kind === 'rollbackTo'
  )
}

/** The name in a statement of the kind `savepoint` or `rollbackTo`. */
export function savepointIn(sql: string): string {
  return /\b(?:to\s+savepoint|to|savepoint)\s+[`"]?([^\s`";]+)/iu.exec(sql)?.[1]?.toLowerCase() ?? ''
}

/** Whether a statement makes one transaction read-only, as opposed to its whole session. */
export function choosesReadOnly(sql: string): boolean {
  const setting = /\b(?:set|start)\s+transaction\s[a-z\s,]*?read\s+only\b/iu
  return setting.test(sql) && setting.test(codeOf(sql, true))
}

/** The level that a statement chooses for the next transaction of its session alone, if it does. */
export function levelIn(sql: string): string | undefined {
  const setting = /\bset\s+transaction\s[a-z\s,]*?isolation\s+level\s+(serializable|\w+\s+\w+)/iu
  if (!setting.test(sql)) return undefined
  return setting.exec(codeOf(sql, true))?.[1]?.toUpperCase().replace(/\s+/u, ' ')
}
