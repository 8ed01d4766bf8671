/* Reads the transactions of Kysely and Knex, for their own adapters and for that of MikroORM, which is built on them. */
import type { TransactionWatch } from './library-client.ts'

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

/** Kysely accepts statements until its commit is answered. Afterwards, it names the outcome when it refuses one. */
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
