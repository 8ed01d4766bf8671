import { once } from 'node:events'
import { spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { hopHeaders, type RedriveAudit, type RedriveStep } from '@litebus/core/adapter'
import { postgresStorage } from '@litebus/storage-postgres'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'
import { readAll } from '../../../support/transports/read-all.ts'
import { testedTransports } from '../../../support/transports/tested-transports.ts'
import { onSources } from '../../../support/processes/on-sources.ts'

const worker = fileURLToPath(new URL('../../../fixtures/workers/redrive-worker.ts', import.meta.url))
const isLong = process.env.LITEBUS_LONG === '1'
const among = testedTransports.filter(
  ({ package: name, remote }) => remote && (isLong || name === 'transport-amqp'),
)

/** How many letters there are; which batch is killed, how many letters have moved before it, and how many it has. */
const { letters, killedIn, before, batch } = isLong
  ? { letters: 1000, killedIn: 6, before: 403, batch: 100 }
  : { letters: 5, killedIn: 1, before: 0, batch: 3 }
const timeoutMs = 180_000

/** Each kill point: its title, its name for the worker, and how many dead letters it leaves with an unknown outcome. */
const steps: readonly (readonly [title: string, killedAt: string, unknown: number])[] = [
  ['before it publishes', 'intended', 0],
  ['between a confirmation and the line that says so', 'confirmed', batch],
  ['before it takes letters off their place', 'published', 0],
  ['between that and the line that says so', 'takenOff', 0],
  ['after that', 'settled', 0],
]

/** Ends with the signal or the code of the process. */
async function redrive(settings: object): Promise<unknown> {
  const child = spawn(process.execPath, [...onSources, worker], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, NODE_OPTIONS: '', REDRIVE_SETTINGS: JSON.stringify(settings) },
  })
  const [code, signal] = (await once(child, 'exit')) as [number | null, string | null]
  return signal ?? code
}

/** Ids of the messages of which the audit has a step. */
async function audited(audit: RedriveAudit, place: string, step: RedriveStep): Promise<ReadonlySet<string>> {
  const ids = new Set<string>()
  for await (const record of audit.read({ place })) if (record.step === step) ids.add(record.messageId)
  return ids
}

await describeTransports(
  'a redrive that is killed',
  ({ withPath, address }) => {
    it.each(steps)(
      '%s loses nothing, and republishes only messages whose outcome was unknown',
      (_, killedAt, unknown) =>
        withPath(async (path) => {
          const { fixture } = path
          const [orders, dead] = [
            await fixture.createDestination('plain'),
            await fixture.createDestination('plain'),
          ]
          const ids = Array.from({ length: letters }, () => uuidV7())
          await using transport = fixture.connect()
          await transport.publisher.publish(
            ids.map((messageId) => ({
              destination: dead.destination,
              messageId,
              body: Buffer.from(messageId),
              headers: {
                [hopHeaders.originDestination]: orders.destination,
                [hopHeaders.lastFailureAt]: '2026-01-02T03:04:05.000Z',
              },
            })),
          )
          const settings = {
            database: path.databaseUrl,
            schema: 'litebus',
            broker: address(),
            source: dead.source,
            redriveId: uuidV7(),
            stages: [3],
          }
          const { redriveAudit } = path.storage
          expect(await redrive({ ...settings, killedAt, killedIn })).toBe('SIGKILL')
          expect((await audited(redriveAudit, dead.source, 'intended')).size).toBe(before + batch)
          expect(await redrive(settings)).toBe(0)
          // Some brokers release the deliveries of a dead process only after a delay.
          for (let round = 0; round < 10 && (await fixture.count(dead.source)) > 0; round += 1)
            expect(await redrive(settings)).toBe(0)
          expect(await fixture.count(dead.source)).toBe(0)
          const doubled = transport.capabilitiesOf(orders.destination).deduplication ? 0 : unknown
          const arrived = (await readAll(path, orders, letters + doubled)).map(({ messageId }) => messageId)
          expect(arrived).toHaveLength(letters + doubled)
          expect(new Set(arrived)).toEqual(new Set(ids))
          expect(await fixture.count(orders.source)).toBe(0)
          expect(await audited(redriveAudit, dead.source, 'published')).toEqual(new Set(ids))
        }),
      timeoutMs,
    )
  },
  among,
)

await describeWithServices('a redrive of an inbox that is killed', ['postgres'], ({ postgres }) => {
  // One statement moves a row from the dead letters back to the queue, so the other steps do not differ here.
  it.each(isLong ? steps : steps.slice(0, 2))(
    '%s loses and duplicates nothing',
    async (...[, killedAt]) => {
      await using database = await postgres.createDatabase()
      await using storage = postgresStorage({ connection: database.url, listen: false, logger: silentLogger })
      await storage.schema.migrate()
      const { inbox } = storage
      const ids = Array.from({ length: letters }, () => uuidV7())
      const body = Buffer.from('{}')
      await inbox.append(ids.map((id) => ({ id, contractName: 'order-placed', contractVersion: 1, body })))
      const { envelopes } = await inbox.lease({ owner: 'w', limit: letters, leaseMs: 60_000, maxAttempts: 9 })
      await inbox.settle(
        envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'CLOSED' })),
      )
      const settings = { database: database.url, schema: 'litebus', source: 'inbox', redriveId: uuidV7() }
      // Nobody handles what comes back, so that a redrive ends after its first stage.
      const stages = isLong ? [] : [batch]
      expect(await redrive({ ...settings, stages, killedAt, killedIn })).toBe('SIGKILL')
      expect((await audited(storage.redriveAudit, 'inbox', 'intended')).size).toBe(killedIn * batch)
      expect(await redrive({ ...settings, stages: [] })).toBe(0)
      expect(await inbox.statusCounts()).toMatchObject({ awaiting: letters, parked: 0 })
      expect(await audited(storage.redriveAudit, 'inbox', 'intended')).toEqual(new Set(ids))
    },
    timeoutMs,
  )
})
