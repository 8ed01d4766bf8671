import { expect, it } from '@jest/globals'
import { defineHandler, reject } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { job, openInstallation, readGrants, writeGrants } from '../../../support/operations/installation.ts'

type Installation = Awaited<ReturnType<typeof openInstallation>>

const fromQueue = (queue = {}) => ({
  transport: memoryTransport({ broker: memoryBroker({ queues: [{ name: 'jobs', ...queue }] }) }),
  source: 'jobs',
  ingress: { trustTenant: true },
})

async function ageSucceeded(billing: Installation, options = {}) {
  const bus = await billing.start(options)
  await bus.send(job, 'old')
  await bus.drain()
  await billing.sql(`update inbox_done set ended_at = now() - interval '20 days'`)
}

it('finds nothing on a healthy system, with read permission only', async () => {
  await using billing = await openInstallation()
  const [application, reader] = [
    await billing.createRole(writeGrants),
    await billing.createRole([...readGrants, 'select on all sequences in']),
  ]
  const options = { ...fromQueue(), migrate: false, worker: { retention: { retentionMs: 30 * 86_400_000 } } }
  await billing.start(options, application.url)
  await ageSucceeded(billing, { ...options, ...fromQueue() })
  await billing.sql('create index by_tenant on inbox_message (tenant)')
  expect(await billing.cliAs(reader.url)('doctor')).toEqual({ code: 0, out: 'No problems found.', err: '' })
})

it('accepts the old payloads of a service that keeps everything', async () => {
  await using billing = await openInstallation()
  await ageSucceeded(billing, { worker: { retention: false } })
  expect((await billing.cli('doctor')).out).toBe('No problems found.')
})

it('accepts old payloads that are kept for a process that is not running', async () => {
  await using billing = await openInstallation()
  const other = await billing.start({ worker: { retention: { retentionMs: 30 * 86_400_000 } } })
  await other.drain()
  await other.stop()
  await ageSucceeded(billing)
  expect((await billing.cli('doctor')).out).toBe('No problems found.')
})

it.each<[string, (billing: Installation) => Promise<unknown>]>([
  ['error (schema): index inbox_queue_lane is missing', ({ sql }) => sql('drop index inbox_queue_lane')],
  [
    'error (workers): No running instance has the handler group default',
    async ({ start }) => (await start()).stop(),
  ],
  [
    'error (workers): No running instance has a relay. Due in the outbox: 1',
    ({ storage }) =>
      storage.outbox.append([
        { id: crypto.randomUUID(), contractName: 'a', contractVersion: 1, body: Buffer.from('1') },
      ]),
  ],
  [
    'warning (workers): on-call paused the service',
    ({ cli }) => cli('pause', '--all', '--reason', 'forgotten'),
  ],
  [
    'warning (retention): The inbox keeps payloads that succeeded 20 days ago',
    async (billing) => {
      await ageSucceeded(billing, { worker: { retention: false } })
      await (await billing.start()).drain()
    },
  ],
  [
    'error (queues): jobs has no dead-letter queue',
    ({ start }) =>
      start({
        ...fromQueue(),
        ingress: { trustTenant: true, storeEverything: false, allowLossyDiscards: true },
      }),
  ],
  [
    'warning (queues): jobs has no dead-letter queue, so messages that authorizeDelivery',
    ({ start }) => start({ ...fromQueue(), ingress: { trustTenant: true, authorizeDelivery: () => true } }),
  ],
  [
    'error (queues): jobs has a delivery limit',
    ({ start }) =>
      start({ ...fromQueue({ deliveryLimit: 20 }), ingress: { trustTenant: true, allowLossyLimit: true } }),
  ],
])('reports %s', async (expected, plant) => {
  await using billing = await openInstallation()
  await plant(billing)
  const { code, out } = await billing.cli('doctor')
  expect([code, out.split('\n\n')]).toEqual([3, [expect.stringContaining(expected)]])
})

it('says which checks a missing schema or read permission has prevented', async () => {
  await using billing = await openInstallation()
  const { url } = await billing.createRole([])
  expect((await billing.cliAs(url)('doctor')).out).toMatch(/^error \(permissions\).*could not be checked/su)
  expect((await billing.cli('doctor', '--service', 'other')).out).toMatch(
    /^error \(schema\).*could not be checked/su,
  )
})

it('checks the roles of running instances besides --application, and reports a misspelt role', async () => {
  await using billing = await openInstallation()
  expect((await billing.cli('doctor', '--application', 'biling')).out).toContain(
    'No database role is named biling',
  )
  const { name, url } = await billing.createRole(writeGrants)
  await billing.start({ migrate: false }, url)
  await billing.sql(`revoke delete on inbox_done from ${name}`)
  const { out } = await billing.cli('doctor', '--application', 'broker-user')
  expect(out.split('\n\n')).toEqual([expect.stringContaining(`Role ${name} lacks delete`)])
})

it('prints SQL that restores missing permissions and search indexes', async () => {
  await using billing = await openInstallation()
  const { name, url } = await billing.createRole(writeGrants)
  const bus = await billing.start({ migrate: false }, url)
  await bus.send(job, 'a', { correlationId: 'cart-7' })
  await billing.sql(`revoke delete on inbox_done from ${name}; drop index inbox_by_correlation`)
  const operations = createOperations({ storage: billing.storage })
  const findings = await operations.doctor()
  expect(findings.map(({ problem }) => problem)).toEqual([
    `Role ${name} lacks delete on inbox_done.`,
    expect.stringContaining('Search indexes'),
  ])
  expect((await operations.find('cart-7')).items).toHaveLength(1)
  for (const line of findings
    .flatMap(({ remedy }) => remedy.split('\n'))
    .filter((text) => text.endsWith(';')))
    await billing.sql(line)
  expect(await operations.doctor()).toEqual([])
})

it('does not begin with "No problems found" while there is a dead letter of any age, and still exits with 0', async () => {
  await using billing = await openInstallation()
  const bus = await billing.start({
    handlers: [defineHandler({ contract: job, handle: () => reject({ code: 'BAD' }) })],
  })
  const { id } = await bus.send(job, 'bad')
  await bus.drain()
  const headline = { code: 0, out: expect.stringMatching(/^There are dead letters/u) as unknown }
  expect(await billing.cli('doctor')).toMatchObject(headline)
  await billing.sql(`update inbox_dead set ended_at = now() - interval '2 days'`)
  expect(await billing.cli('doctor')).toMatchObject({ ...headline, err: '' })
  expect(await billing.cli('messages', '--state', 'dead-letter', '--ids')).toEqual({
    code: 0,
    out: id,
    err: '',
  })
})
