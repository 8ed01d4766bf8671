/* Application work may be idle for long. With the usual nine probes, the server notices a vanished host within a minute. */
import type { OwnConnection } from '../pool/own-connection.ts'

const settings = Object.entries({ tcp_keepalives_idle: '20', tcp_keepalives_interval: '4' })
const forTransaction = settings.map(([name, value]) => `set local ${name} = ${value}; `).join('')
/** A pooler greets its clients with a process id of its own making, so this leaves its sessions alone. */
const forSession = `select ${settings.map(([name, value]) => `set_config('${name}', '${value}', false)`).join(', ')}
  where pg_backend_pid()::text = $1`

/** By client, whether its session has the settings. */
const isSet = new WeakMap<object, boolean>()

/** Sets the keepalive of a direct connection once, which saves two statements per transaction. */
export async function keepSessionAlive({ client, run }: OwnConnection): Promise<void> {
  if (isSet.has(client)) return
  const { processID } = client as { readonly processID?: unknown }
  isSet.set(client, (await run(forSession, [String(processID)])).rows.length > 0)
}

/** The statements that a transaction of this client still needs, each with its semicolon. */
export function keepAliveSql(client: object): string {
  return isSet.get(client) === true ? '' : forTransaction
}
