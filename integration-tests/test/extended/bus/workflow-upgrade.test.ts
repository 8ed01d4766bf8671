import { expect, it } from '@jest/globals'
import { createBus, sendSignal } from '@litebus/bus'
import { defineHandler, silentLogger as logger } from '@litebus/core'
import { createServiceOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { withReleasedStorage } from '../../../support/compatibility/released-schema.ts'
import { postgres, until } from '../../../support/services/index.ts'
import { child, hour, note, parent, succeeded, workflow } from '../../../support/storages/workflow-service.ts'

const id = crypto.randomUUID()
const released = (handler: string, work = '') => `
  const { createBus, defineResumableHandler } = await import('@litebus/bus')
  const { defineHandler, defineJob, silentLogger: logger } = await import('@litebus/core')
  const [contract, child] = ['parent', 'child'].map((name) => defineJob({ name, version: 1 }))
  const bus = createBus({ storage, logger, sends: [child], handlers: [${handler}] })
  ${work}
  await bus.drain()
  await bus.stop()`

it('a job of release 1.1 continues as a workflow, which a plain handler of that release leaves alone', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).createDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
  const resumable = `defineResumableHandler({ contract, handle: (n, { step, run }) => step('charge', () => 'old').then(() => run('pack', child, n)) })`
  await withReleasedStorage(
    6,
    { pool },
    released(resumable, `await bus.prepare(); await bus.send(contract, 2, { messageId: '${id}' })`),
  )

  let isPacked = false
  const handlers = [
    defineHandler({ contract: child, handle: (n) => 2 * n }),
    workflow(async ({ step, run, receive }, n) => {
      const values = [await step('charge', () => 'new'), await run('pack', child, n)]
      isPacked = true
      return receive('go', note, { timeoutMs: hour }).then(() => values)
    }),
  ]
  const open = () => scope.use(createBus({ storage: postgresStorage({ pool }), handlers, logger }))
  const [first, second] = [open(), open()]
  await first.start()
  await until(() => isPacked)
  await first.stop()
  await sendSignal(second, note, 'go', { job: parent, id })
  await withReleasedStorage(
    6,
    { pool },
    released(`defineHandler({ contract, handle: () => 'charged again' })`),
  )
  await second.start()
  expect(await second.jobOf(parent, id).wait({ timeoutMs: 60_000 })).toMatchObject(
    succeeded(['old', succeeded(4)]),
  )
}, 300_000)

it('release 1.2 continues a workflow on the new schema, unless it needs the lifetime, and show says why', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).createDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
  await withReleasedStorage(7, { pool }, 'await storage.schema.migrate()')
  const storage = scope.use(postgresStorage({ pool, listen: false }))
  await storage.schema.migrate()
  const { inbox } = storage
  const aborted = {
    name: 'b',
    kind: 'sleep',
    position: 1,
    startedAt: 1,
    endedAt: 2,
    failureCode: 'STEP_ABORTED',
  } as const
  const cases = [
    { terms: {} },
    { terms: { onCancel: 'stop', onChange: 'warn', onWait: 'holdKey' } },
    { terms: { revision: 2 } },
    { terms: { onCancel: 'throw' } },
    { terms: { onChange: 'wait' } },
    { terms: {}, step: aborted },
  ] as const
  const ids: string[] = []
  const leases = []
  for (const one of cases) {
    await inbox.append([
      { id: crypto.randomUUID(), contractName: 'parent', contractVersion: 1, body: Buffer.from('1') },
    ])
    for (const { lease } of (await inbox.lease({ owner: 'w', limit: 1, leaseMs: hour, maxAttempts: 3 }))
      .envelopes) {
      await inbox.steps?.workflows?.lifetime?.open(lease, {
        terms: one.terms,
        accepted: { version: 1, value: '{}' },
      })
      if ('step' in one) await inbox.steps?.save(lease, one.step)
      ids.push(lease.id)
      leases.push(lease)
    }
  }
  await inbox.release(leases)
  const ofRelease = `(await import('@litebus/bus')).defineWorkflow({ contract, handle: (n, { step }) => step('a', () => n) })`
  await withReleasedStorage(7, { pool }, released(ofRelease))
  const states = await Promise.all(ids.map(async (one) => (await inbox.get(one))?.state))
  expect(states).toEqual(['succeeded', 'succeeded', 'awaiting', 'awaiting', 'awaiting', 'awaiting'])

  const operations = createServiceOperations({ storage, logger })
  const instance = { id, groups: ['default'], handles: ['parent'], sends: [], sources: [] }
  const reasonWith = async (abilities: object) => {
    await storage.instances.announce({ ...instance, ...abilities }, hour)
    return (await operations.message('inbox', ids[2] ?? ''))?.reason?.remedy
  }
  expect(await reasonWith({ withholdsSends: true })).toContain('LiteBus 1.3 or later')
  expect(await operations.doctor()).toContainEqual(
    expect.objectContaining({ remedy: expect.stringContaining('LiteBus 1.3') }),
  )
  expect((await reasonWith({ keepsWorkflowLifetime: true })) ?? '').not.toContain('LiteBus 1.3')
}, 300_000)

it('a stopping child that release 1.2 holds keeps its lease, and ends as cancelled when it fails', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).createDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
  const storage = scope.use(postgresStorage({ pool, listen: false }))
  await storage.schema.migrate()
  const { inbox } = storage
  const aJob = (contractName: string, own: string) => ({
    id: own,
    contractName,
    contractVersion: 1,
    body: Buffer.from('1'),
  })
  const childId = crypto.randomUUID()
  await inbox.append([aJob('parent', id)])
  const { envelopes } = await inbox.lease({ owner: 'w', limit: 1, leaseMs: hour, maxAttempts: 3 })
  await inbox.append([aJob('child', childId)])
  for (const { lease } of envelopes) {
    await inbox.steps?.workflows?.lifetime?.open(lease, { terms: { onCancel: 'throw' } })
    await inbox.steps?.save(lease, {
      name: 'a',
      kind: 'children',
      position: 1,
      startedAt: 1,
      children: [childId],
    })
  }
  const read = async () => (await inbox.jobs?.read([childId]))?.[0]
  const holder = `
    const { envelopes: [{ lease }] } = await storage.inbox.lease({ owner: 'old', limit: 1, leaseMs: 60000, maxAttempts: 3 })
    const mayGoOn = async () => (await storage.inbox.steps.read('${id}')).some(({ name }) => name === 'b')
    while (!(await mayGoOn())) await new Promise((resolve) => setTimeout(resolve, 20))
    const answers = [await storage.inbox.renew([lease], 60000),
      await storage.inbox.settle([{ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'FAILED' }])]
    if (answers.join() !== 'renewed,applied') throw new Error(answers.join())`
  const cancel = async () => {
    await until(async () => (await read())?.state === 'leased', { timeoutMs: 200_000 })
    await inbox.jobs?.cancel(id)
    const during = await read()
    // This step tells the holder to go on.
    for (const { lease } of envelopes)
      await inbox.steps?.save(lease, { name: 'b', kind: 'sleep', position: 2, startedAt: 1 })
    return during
  }
  const [during] = await Promise.all([cancel(), withReleasedStorage(7, { pool }, holder)])
  expect([during, await read()]).toMatchObject([
    { state: 'leased', isStopping: true },
    { state: 'cancelled' },
  ])
}, 300_000)
