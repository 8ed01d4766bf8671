import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { createConsole } from '@litebus/console'
import { defineContract, defineHandler, reject, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { citusStorage } from '@litebus/storage-citus'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { ClusterAdmin } from '../../../support/citus/cluster-admin.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { runLine } from '../../../support/operations/runbook.ts'
import { root } from '../../../support/readmes/pages.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/eventually.ts'
import { createOwnedHome } from '../../../support/services/owned-home.ts'

const task = defineContract<string>({ name: 'task', version: 1 })
const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
/** One in each of two partitions. */
const tenants = ['a', 'c']

await describeWithServices('operators on Citus', ['startCitus'], ({ startCitus }) => {
  it('migrate, inspect, redrive, replay and erase all partitions, also after a move', async () => {
    await using admin = new ClusterAdmin(await startCitus())
    await using home = await createOwnedHome('litebus-citus-')
    const { schema, ...options } = admin.options(2)
    const service = schema.replace('litebus_', '').replaceAll('_', '-')
    const addresses = (await admin.workers()).map((node) => [
      node.host + String(node.port),
      admin.cluster.workerAddress(node),
    ])
    const source = `import { citusStorage } from ${JSON.stringify(join(root, 'packages/storage-citus/src/index.ts'))}
      export const storage = citusStorage({ connection: ${JSON.stringify(options.connection)}, partitions: 2,
        workerAddress: ({ host, port }) => new Map(${JSON.stringify(addresses)}).get(host + port) })`
    let commands = 0
    const run = async (command: string, code = 0): Promise<string> => {
      // A process evaluates a module once, and each command closes its storage.
      const path = join(home.path, `${String(commands++)}.mjs`)
      await writeFile(path, source)
      const env = { LITEBUS_APPLICATION_USERS: 'app', USER: 'on-call' }
      const ran = await runLine(`litebus ${command} --storage ${path} --service ${service}`, { env })
      const text = ran.out + ran.err
      expect({ command, text, code: ran.code }).toEqual({ command, text, code })
      return text
    }
    expect(await run('migrate --sql --partition p0', 2)).toContain('migrate it directly')
    expect((await run('migrate')).match(/went from version 0/gu)).toHaveLength(2)

    const state = { isBroken: true, handled: 0 }
    await using bus = createBus({
      service,
      logger,
      migrate: false,
      storage: citusStorage(options),
      transport: memoryTransport({ broker: memoryBroker() }),
      publishes: [placed],
      handlers: [
        defineHandler({
          contract: task,
          handle: () => (state.isBroken ? reject({ code: 'BAD' }) : void (state.handled += 1)),
        }),
      ],
    })
    await bus.start()
    expect(await run('doctor')).not.toMatch(/error/iu)
    for (const tenantId of tenants) {
      await bus.send(task, 'now', { tenantId, orderingKey: 'k' })
      await bus.schedule(task, 'later', { tenantId, key: 'k', afterMs: 600_000 })
      await bus.publish(placed, 'event', { tenantId })
    }
    const operations = createOperations({
      storage: bus.storage,
      principal: 'on-call',
      credentials: { application: ['app'] },
    })
    await eventually(
      async () => {
        expect((await operations.deadLetters.groups()).groups).toMatchObject([{ count: 2 }])
      },
      { expectation: 'a dead letter in each partition' },
    )
    for (const command of ['status', 'find k', 'blocked-keys', 'timers', 'dead-letters list'])
      expect(new Set((await run(command)).match(/\bp[01]\b/gu)).size).toBe(2)
    for (const command of ['groups', 'workers', 'sagas', 'history', 'failures', 'encryption-keys', 'audit'])
      await run(command)

    const asApplication = `--application ${new URL(admin.urlOf()).username}`
    expect(
      await run(`redrive --partition p0 --all --reason fixed --confirm 1 ${asApplication}`, 2),
    ).toContain('grant OWNER_OF_THE_PARTITIONS')
    state.isBroken = false
    for (const partition of ['p0', 'p1']) {
      await run(`redrive --partition ${partition} --all --reason fixed --confirm 1`)
      await admin.move(`${schema}_p0`)
    }
    await until(() => state.handled === 2)
    await using web = createConsole({
      storage: bus.storage,
      authorize: () => ({ actor: 'a', permissions: ['view'] }),
    })
    expect(await (await web.fetch(new Request('http://localhost/?page=overview'))).text()).toContain(
      '<div>p1',
    )
    expect(await operations.replay({ ...by, toAll: true, streams: ['orders'] })).toMatchObject({ queued: 2 })
    await bus.drain()
    for (const tenant of tenants) await operations.erase({ tenant, cancelUnfinished: true }, by)
    for (const table of ['p0.inbox_message', 'p1.inbox_message', 'p0.timer', 'p1.timer'])
      expect(await admin.query(`select 1 from ${schema}_${table} where length(body) > 0`)).toEqual([])
  }, 600_000)
})
