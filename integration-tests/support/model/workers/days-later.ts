/* What short-lived processes do to messages that are days old. */
import { randomUUID } from 'node:crypto'
import { createBus } from '@litebus/bus'
import { silentLogger } from '@litebus/core'
import type { Instance } from '../application.ts'
import { contractOf } from '../contracts.ts'
import type { Service, System } from '../system.ts'
import { passSlowly } from './invocations.ts'

const dayMs = 86_400_000

/** The service keeps its outbox. A script that lacks this option drains. */
async function script(_: Instance, { name, storage }: Service, system: System): Promise<void> {
  const { world, journal, connect } = system.environment
  await world.jump(10 * dayMs)
  const transport = connect(name)
  const bus = createBus({
    service: name,
    storage: world.open(name),
    ...(transport && { transport }),
    publishes: [contractOf('placed', name)],
    sendOnly: true,
    clock: world.clock,
    logger: silentLogger,
  })
  await system.complete(
    'a script',
    bus.drain().then(() => bus.stop()),
  )
  const { records } = await storage.outbox.query({ states: ['succeeded'] })
  journal.workers.published.push(...records.map(({ payload }) => ({ hasPayload: payload === 'stored' })))
}

/** Two daily runs meet a message that no release handles. */
async function orphan({ bus }: Instance, { storage: { inbox } }: Service, system: System): Promise<void> {
  const { world, journal } = system.environment
  const id = randomUUID()
  await bus.storage.inbox.append([
    { id, contractName: 'orphan', contractVersion: 1, body: Buffer.from('""') },
  ])
  const span = journal.begin()
  for (let day = 0; day < 2; day += 1) {
    await world.jump(dayMs)
    const run = bus.runOnce()
    await passSlowly(world, run, 60_000)
    await system.complete('a daily run', run)
  }
  const { records } = await inbox.query({ ids: [id] })
  journal.workers.orphans.push({ ...span, end: journal.step(), isDead: records[0]?.state === 'parked' })
  await inbox.purge({ ids: [id], states: ['awaiting', 'parked'] })
}

export const daysLater = { script, orphan }
