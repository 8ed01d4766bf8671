/* Reads the transactions of Kysely and Knex, for their own adapters and for that of MikroORM, which is built on them. */
import type { RunInLibrary, TransactionWatch } from './library-client.ts'

/** What a transaction of Kysely shows of itself. Only one that was started manually has the last two members. */
export interface KyselyState {
  readonly isTransaction?: unknown
  readonly isCommitted?: boolean
  readonly isRolledBack?: boolean
}

/** Whether a value is a transaction of Kysely. */
export function isKyselyTransaction(handle: KyselyState): boolean {
  return handle.isTransaction === true
}

/** Whether a transaction reports that it has ended. One that runs a callback does not; it only refuses statements. */
export function hasKyselyEnded({ isCommitted, isRolledBack }: KyselyState): boolean {
  return isCommitted === true || isRolledBack === true
}

/** Up to 0.29.9, Kysely accepts statements until its commit is answered. Afterwards, it names the outcome when it refuses one. */
export function watchKysely(handle: KyselyState): TransactionWatch {
  return {
    isRolledBack: () => false,
    isCommitted: (refusal) =>
      handle.isCommitted ?? (refusal as Error | undefined)?.message === 'Transaction is already committed',
    stop: () => undefined,
  }
}

/** Whether a value is a transaction of Knex on PostgreSQL. */
export function isKnexTransaction(handle: object): boolean {
  const { isTransaction, client } = handle as {
    readonly isTransaction?: unknown
    readonly client?: { readonly dialect?: unknown }
  }
  return isTransaction === true && client?.dialect === 'postgresql'
}

/** Whether a transaction context of MikroORM reports that it has ended. It is a transaction of Kysely; of Knex before version 7. */
export function hasContextEnded(context: KyselyState | { isCompleted(): boolean }): boolean {
  return 'isCompleted' in context ? context.isCompleted() : hasKyselyEnded(context)
}

interface KyselyExecutor {
  executeQuery(query: never): Promise<{ readonly rows: unknown[] }>
}

/** Sends SQL in a transaction of Kysely. */
export function runInKysely(handle: KyselyExecutor): RunInLibrary {
  // Bypass plugins, which change rows: one parses any text that looks like JSON, even a key.
  const bare = (handle as { withoutPlugins?(): KyselyExecutor }).withoutPlugins?.() ?? handle
  return (sql, parameters) => {
    const query = { sql, parameters, query: { kind: 'RawNode' }, queryId: { queryId: 'litebus' } }
    return bare.executeQuery(query as never).then(({ rows }) => rows as object[])
  }
}

/** Sends SQL in a transaction of Knex, converting `$n` placeholders to `?` with one binding each. */
export function runInKnex(handle: { raw(sql: string, bindings: never): PromiseLike<unknown> }): RunInLibrary {
  return (text, values) => {
    const bindings: unknown[] = []
    const sql = text.replaceAll(/\?|\$(\d+)/g, (_, place: string | undefined) => {
      if (place === undefined) return String.raw`\?`
      bindings.push(values[Number(place) - 1])
      return '?'
    })
    return handle.raw(sql, bindings as never).then((result) => (result as { rows: object[] }).rows)
  }
}
