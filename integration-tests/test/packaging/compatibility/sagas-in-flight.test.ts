import { expect, it } from '@jest/globals'
import {
  checkOutRelease,
  previousRelease,
  releasesFrom,
} from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
/** With `BEGINS`, it leaves a command, a failure, a timeout, a kept message and a message without its business key unfinished. */
const code = `
import { createBus } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, failureOf, postpone, reject, silentLogger } from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { postgresStorage } from '@litebus/storage-postgres'

const begins = process.env['BEGINS'] === 'yes'
const contractOf = (name: string) => defineContract<string>({ name, version: 1, receiver: 'orders' })
const [placed, paid, noted] = [contractOf('placed'), contractOf('paid'), contractOf('noted')]
const [charge, undo] = [contractOf('charge'), contractOf('undo')]
const key = (order: string) => order
const later = { afterMs: 600_000 }
const sagaOf = (hasPaid: boolean) => defineSaga({
  state: defineContract<string[]>({ name: 'checkout', version: 1 }),
  timeouts: { due: (state) => [...state, 'due'] },
  steps: ({ start, on }) => [
    start(placed, { key, async handle(order, saga) {
      if (begins && order === 'unkeyed') return postpone(later)
      if (order === 'timeout') saga.setTimeout('due', later)
      if (order === 'command' || order === 'failure') await saga.send(charge, order)
      return []
    } }),
    on(noted, { key, handle: (_, state) => [...state, 'noted'] }),
    on(failureOf(charge), { key: ({ message }) => message, async handle({ message }, state, saga) {
      await saga.send(undo, message)
      return begins ? postpone(later) : [...state, 'failed']
    } }),
    ...(hasPaid ? [on(paid, { key, ignoreMissing: true, handle: (_, state) => [...state, 'paid'] })] : []),
  ],
})
const optionsOf = (hasPaid: boolean) => ({
  service: 'orders',
  storage: postgresStorage({ connection: String(process.env['DATABASE_URL']) }),
  sagas: [sagaOf(hasPaid)],
  sends: [paid],
  handlers: [
    defineHandler({ contract: charge, handle: (order) => (begins && order === 'command' ? postpone(later) : reject({ code: 'BAD' })) }),
    defineHandler({ contract: undo, handle: async (order, { send }) => void (await send(noted, order)) }),
  ],
  logger: silentLogger,
})
const bus = await createTestBus(optionsOf(true))
const orders = ['command', 'failure', 'timeout', 'unkeyed']
if (begins) {
  for (const order of orders) await bus.deliver(placed, order, { orderingKey: 'invoice' })
  await bus.deliver(noted, 'kept')
  const withoutStep = createBus(optionsOf(false))
  await withoutStep.send(paid, 'unkeyed', { orderingKey: 'invoice' })
  await withoutStep.stop()
} else {
  await bus.deliver(placed, 'kept')
  for (let minute = 0; minute < 15; minute += 1) await bus.advance(60_000)
  for (const order of [...orders, 'kept']) console.log(order, String((await bus.readSaga(sagaOf(true), order))?.state))
}
await bus.stop()
`

const upgrades = releasesFrom('fifth').map(({ name, commit }) => ({
  title: `an upgrade from the ${name}`,
  commit,
  isRollback: false,
}))

it.each([...upgrades, { title: 'a rollback to the previous', commit: previousRelease, isRollback: true }])(
  'sagas in flight finish after $title release',
  async ({ commit, isRollback }) => {
    await using released = await createExampleProject((await checkOutRelease(commit)).folder)
    await using current = await createExampleProject()
    for (const project of [released, current]) await project.add({ name: 'service', code })
    const [before, after] = isRollback ? [current, released] : [released, current]
    await using database = await server.createDatabase()
    await before.run('service', { DATABASE_URL: database.url, BEGINS: 'yes' })
    expect((await after.run('service', { DATABASE_URL: database.url })).trim().split('\n')).toEqual([
      'command failed,noted',
      'failure failed,noted',
      'timeout due',
      'unkeyed paid',
      'kept noted',
    ])
  },
  120_000,
)
