import type { PostgresTransaction } from '../sql/postgres-client.ts'

/** A client that acts as both pool and client, for libraries that begin and end transactions themselves. */
export interface LentPool extends PostgresTransaction {
  /** Returns itself. */
  connect(): Promise<LentPool>
  /** Does nothing: the client goes back to its own pool. */
  release(): void
  /** Does nothing either. */
  end(): Promise<void>
}

const savepoint = 'litebus_lent'
const rollback = `rollback to savepoint ${savepoint}`
const replaced: readonly (readonly [RegExp, string])[] = [
  [/^\s*(?:begin|start\s+transaction)\b[^;]*;?\s*$/i, `savepoint ${savepoint}`],
  [/^\s*(?:commit|end)\b[^;]*;?\s*$/i, `release savepoint ${savepoint}`],
  [/^\s*rollback\s*(?:transaction|work)?\s*;?\s*$/i, rollback],
]

/**
 * Wraps a client with an open transaction so that a library's transaction becomes a savepoint within it. The library
 * would otherwise commit ours.
 */
export function lentPool(client: PostgresTransaction): {
  readonly pool: LentPool
  /** Whether the library rolled back its transaction, which is really a savepoint. */
  readonly isRolledBack: () => boolean
} {
  const send = client.query.bind(client) as (...values: unknown[]) => unknown
  let isRolledBack = false
  const withoutEnd = (text: string): string => {
    const sent = replaced.find(([pattern]) => pattern.test(text))?.[1] ?? text
    isRolledBack ||= sent === rollback
    return sent
  }
  const members = {
    query: (...[first, ...rest]: unknown[]): unknown => send(withText(first, withoutEnd), ...rest),
    connect: () => Promise.resolve(pool),
    release: () => undefined,
    end: () => Promise.resolve(),
  }
  const pool = new Proxy(client, {
    get(target, name) {
      if (Object.hasOwn(members, name)) return members[name as keyof typeof members]
      const value: unknown = Reflect.get(target, name, target)
      return typeof value === 'function' && name !== 'constructor' ? (value.bind(target) as unknown) : value
    },
  }) as LentPool
  return { pool, isRolledBack: () => isRolledBack }
}

function withText(query: unknown, change: (text: string) => string): unknown {
  if (typeof query === 'string') return change(query)
  const { text } = (query ?? {}) as { readonly text?: unknown }
  const given = typeof text === 'string' ? change(text) : text
  return given === text ? query : { ...(query as object), text: given }
}
