/* Sends the statements of a call only while no savepoint of other work is open. `tracked-scope.ts` explains the rules. */
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import {
  HeldTransactionEnded,
  holdTransaction,
  type HeldTransaction,
  type HoldOptions,
} from './callers-transaction.ts'
import { scopeOf } from './scope.ts'

/** Like `holdTransaction`, but each statement waits for its turn. Nothing waits unless a savepoint of other work is open. */
export function holdInTurn(client: PostgresTransaction, options: HoldOptions): HeldTransaction {
  const scope = scopeOf(client)
  if (scope?.inTurn === undefined) return holdTransaction(client, options)
  const inTurn = scope.inTurn.bind(scope)
  let hasWaited = false
  const begun = inTurn(
    () => holdTransaction(client, { ...options, atOnce: options.atOnce && !hasWaited }),
    (held) => held.id(),
  )
  hasWaited = true
  const settled = Promise.resolve(begun).catch(() => undefined)

  const send = async <T>(statement: (held: HeldTransaction) => Promise<T>): Promise<T> => {
    const held = begun instanceof Promise ? await begun : begun
    let isDelayed = false
    const sending = inTurn(
      // A call that has sent no mark relies on being ahead of the transaction's end, which it no longer is after a wait.
      () => (isDelayed && scope.hasEnded() ? Promise.reject(new HeldTransactionEnded()) : statement(held)),
      (answer) => answer,
    )
    isDelayed = true
    return sending
  }

  return {
    run: (...values) => send((held) => held.run(...values)),
    write: (...values) => send((held) => held.write(...values)),
    id: async () => (await begun).id(),
    release() {
      if (begun instanceof Promise) void settled.then((held) => held?.release())
      else begun.release()
    },
  }
}
