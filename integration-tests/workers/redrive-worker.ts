/* Redrives the dead letters of a broker, or else of an inbox, in a process of its own, which is killed at the step that it is told. */
import { silentLogger } from '@litebus/core'
import type { RedriveAudit } from '@litebus/core/adapter'
import { brokerPlace, createRedrive, storePlace } from '@litebus/redrive'
import { postgresStorage } from '@litebus/storage-postgres'
import { connectTo, type BrokerAddress } from '../transports/broker-address.ts'

interface Settings {
  readonly database: string
  readonly schema: string
  /** @defaultValue none: the dead letters are those of the inbox */
  readonly broker?: BrokerAddress
  readonly source: string
  readonly killedAt?: string
  /** In which batch it is killed, counted from 1. */
  readonly killedIn: number
  readonly stages: readonly number[]
  readonly redriveId: string
}

const { database, schema, broker, source, killedAt, killedIn, stages, redriveId } = JSON.parse(
  process.env['REDRIVE_SETTINGS'] ?? '{}',
) as Settings
const storage = postgresStorage({ connection: database, schema, listen: false, logger: silentLogger })
const transport = broker === undefined ? undefined : connectTo(broker, [source])

let batch = 0
const die = (): void => {
  if (batch === killedIn) process.kill(process.pid, 'SIGKILL')
}
/** Kill points between the broker's response and its audit record, which leave the outcome unknown. */
const unwritten: Readonly<Record<string, string>> = { confirmed: 'published', takenOff: 'settled' }
const audit: RedriveAudit = {
  ...storage.redriveAudit,
  async append(records) {
    const step = records[0]?.step
    if (step === 'intended') batch += 1
    if (killedAt !== undefined && unwritten[killedAt] === step) die()
    await storage.redriveAudit.append(records)
    if (killedAt === step) die()
  },
}
const principal = 'operator'
const place =
  transport === undefined
    ? storePlace({ store: storage.inbox, name: source, principal })
    : brokerPlace({ transport, source, principal, keepsReturned: true, quietMs: 500 })
const redrive = createRedrive({
  places: [place],
  audit,
  credentials: { application: ['orders'] },
})
const approval = { approver: 'a', reason: 'b', scope: [source], expiresAt: new Date(Date.now() + 600_000) }
await redrive.execute(await redrive.plan({ redriveId }), {
  approval,
  watchMs: 0,
  stages,
  ratePerSecond: 1000,
})
await transport?.close()
await storage.close()
