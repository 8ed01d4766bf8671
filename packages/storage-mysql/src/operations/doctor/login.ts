import { quoted } from '../../sql/names.ts'
import { text, type Cell, type Read } from '../../sql/rows.ts'

/** The account of the storage's connections. */
export interface Login {
  /** Its name, as a connection string has it. */
  readonly user: string
  /** Its name and host, quoted for a GRANT statement. */
  readonly account: string
}

/** The name of an account without its host. A name may contain `@`, but a host cannot. */
export function userOf(account: Cell): string {
  return text(account).replace(/@[^@]*$/u, '')
}

export async function readLogin(read: Read): Promise<Login> {
  const [{ account } = {}] = await read('SELECT CURRENT_USER() AS account')
  const user = userOf(account)
  return { user, account: `${quoted(user)}@${quoted(text(account).slice(user.length + 1))}` }
}
