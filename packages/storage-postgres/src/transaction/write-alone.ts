/* Makes a write that may have to wait for a lock of the application, in a transaction of the store. */
import type { Database } from '../database/database.ts'
import type { ContendedCall } from '../pool/contended.ts'
import { awaitStandby, standbyColumn } from '../sql/await-standby.ts'
import type { Run } from '../sql/statement.ts'
import type { GuardedText } from './callers-transaction.ts'

type Statement = readonly [GuardedText, readonly unknown[]]

/**
 * Resolves with the answer of the write. Its first try is one statement without `BEGIN` and `COMMIT`, which writes only if the default
 * isolation level is READ COMMITTED. `mayBeRepeat` tells the answers of a call that may have written nothing. `first` gives the first
 * try a statement of its own, and sends it.
 */
export function writeAlone(
  database: Database,
  call: Pick<ContendedCall<string>, 'doing' | 'lock'> & {
    readonly mayBeRepeat: (answer: unknown) => boolean
    readonly first?: { readonly statement: Statement; readonly through: (run: Run) => Run } | undefined
  },
  statement: Statement,
): Promise<string> {
  const write = async (
    run: Run,
    condition: string,
    first?: typeof call.first,
  ): Promise<string | undefined> => {
    const [textOf, values] = first?.statement ?? statement
    const send = first?.through(run) ?? run
    const [[answer, standby] = []] = await send(textOf(condition, `, ${standbyColumn}`), values)
    if (answer != null && call.mayBeRepeat(answer)) await awaitStandby(run, standby)
    return answer ?? undefined
  }
  const firstTry = (lockTimeoutMs: number): Promise<string | undefined> =>
    write(
      (...sent) => database.read(call.doing, ...sent),
      `current_setting('transaction_isolation') = 'read committed' and ${database.isAwaited}
        and set_config('lock_timeout', '${String(Math.ceil(lockTimeoutMs))}', true) is not null`,
      call.first,
    )
  return database.contended({ ...call, firstTry }, async (run) => String(await write(run, 'true')))
}
