import { expect, it } from '@jest/globals'
import { createConsole } from '@litebus/console'
import { silentLogger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { combinePartitions, createOperations, type OperationsStorage } from '@litebus/operations'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import pg from 'pg'
import { openInstallation, readGrants, writeGrants, job } from '../../../support/operations/installation.ts'
import {
  opened,
  openShop,
  partitionsAt,
  placed,
  shipped,
  storeAt,
  task,
} from '../../../support/operations/partitioned-shop.ts'
import { eventually, startTcpProxy, until } from '../../../support/services/index.ts'

const note = { actor: 'on-call', reason: 'test' }
const tenants = ['eu:1', 'us:1']
const profile = { service: 'shop', sources: [], handles: [], sends: [], hasHandlers: true }
const operationsOf = (storage: OperationsStorage) =>
  createOperations({ storage, credentials: { application: ['app'] }, logger: silentLogger })

/** In each partition: a dead letter with five messages behind it, a timer and a saga. Operators reach `us` through a proxy. */
async function openIncident() {
  const shop = await openShop()
  const broker = memoryBroker()
  const bus = await shop.start({ transport: memoryTransport({ broker }), publishes: [shipped] })
  const { hostname: host, port } = new URL(shop.urls.us)
  const proxy = shop.scope.use(await startTcpProxy({ host, port: Number(port || 5432) }))
  const open = (urls: Readonly<Record<string, string>>) =>
    shop.scope.use(partitionsAt(urls).forService(profile) as OperationsStorage & AsyncDisposable)
  shop.urls.us = proxy.through(shop.urls.us)
  const storage = open(shop.urls)
  const operations = operationsOf(storage)
  for (const text of ['bad', '1', '2', '3', '4', '5'])
    for (const tenantId of tenants) await bus.send(task, text, { tenantId, orderingKey: 'k' })
  for (const tenantId of tenants) {
    await bus.schedule(task, 'timer', { tenantId, key: 't', afterMs: 3_600_000 })
    await bus.send(opened, tenantId, { tenantId })
  }
  await eventually(
    async () => {
      expect((await operations.overview()).inbox).toMatchObject({
        awaiting: 10,
        leased: 0,
        parked: 2,
        keysBlocked: 2,
      })
    },
    { expectation: 'both keys to be blocked' },
  )
  const web = shop.scope.use(
    createConsole({ storage, authorize: () => ({ actor: 'a', permissions: ['view'] }) }),
  )
  const page = async (query: string): Promise<string> => {
    const response = await web.fetch(new Request(`http://localhost/?page=${query}`))
    expect([query, response.status]).toEqual([query, 200])
    return response.text()
  }
  const cutOff = (): void => {
    proxy.refuse()
    proxy.cut()
  }
  return { ...shop, broker, bus, proxy, storage, operations, open, page, cutOff }
}

it('shows and changes both partitions in the CLI and the console', async () => {
  await using site = await openIncident()
  const lists = createOperations({ storage: site.storage })
  expect(await lists.count({ state: 'awaiting' })).toEqual({ count: 10, isExact: true })
  const letters = (await site.operations.messages({ state: 'parked' })).items.map(({ message }) => message.id)
  const starts = await lists.payloadStarts('inbox', letters)
  expect(starts.map(({ partition }) => partition).sort()).toEqual(['eu', 'us'])
  for (const command of [
    'status',
    'messages',
    'find k',
    'blocked-keys',
    'held-keys',
    'timers',
    'sagas',
    'dead-letters list',
    'trace k',
  ]) {
    const { code, out } = await site.run(`litebus ${command}`)
    expect([command, code, /\beu[ \]]/u.test(out), /\bus[ \]]/u.test(out)]).toEqual([command, 0, true, true])
  }
  for (const command of [
    'groups',
    'workers',
    'schedules',
    'history',
    'failures',
    'encryption-keys',
    'audit',
    'show-saga cart --tenant us:1',
  ])
    expect([command, (await site.run(`litebus ${command}`)).code]).toEqual([command, 0])
  for (const query of ['overview', 'messages', 'sagas', 'schedules', 'search&q=k'])
    expect(await site.page(query)).toContain('data-label="Partition"><div>us')
  const { operations } = site
  expect(await operations.overview()).toMatchObject({
    instances: 1,
    partitions: [{ name: 'eu' }, { name: 'us' }],
  })
  expect((await operations.deadLetters.groups()).groups).toMatchObject([{ count: 2 }])
  expect((await operations.stalls()).map(({ message }) => message?.partition)).toEqual(['eu', 'us'])
  await expect(operations.setLimits({ ...note, group: 'default', globalConcurrency: 1 })).rejects.toThrow(
    'found partitions',
  )

  expect(await operations.act({ action: 'purge', state: 'awaiting' }, { ...note, limit: 7 })).toMatchObject({
    count: 7,
  })
  site.failing.clear()
  expect(await site.run('litebus redrive --all --reason fixed --confirm 2')).toMatchObject({ code: 0 })
  await eventually(
    () => {
      expect(site.handled.toSorted()).toEqual(['eu:1 bad', 'us:1 1', 'us:1 2', 'us:1 3', 'us:1 bad'])
    },
    { expectation: 'the keys to continue' },
  )
  expect((await operations.auditTrail({ action: 'redrive' })).items).toMatchObject([{ count: 2 }])
  expect((await operations.auditTrail({ action: 'purge' })).items).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ partition: 'us', count: 2 }),
      expect.objectContaining({ partition: 'eu', count: 5 }),
    ]),
  )
})

it('lists each message once, even if a partition misses a page', async () => {
  await using site = await openIncident()
  const { operations } = site
  const first = await operations.messages({ limit: 3 })
  site.cutOff()
  const second = await operations.messages({ limit: 1, after: first.next })
  site.proxy.accept()
  const rest = await eventually(
    async () => {
      const page = await operations.messages({ after: second.next })
      expect(page.unavailablePartitions).toBeUndefined()
      return page
    },
    { expectation: 'the partition to return' },
  )
  expect(second.unavailablePartitions).toEqual(['us'])
  const ids = [first, second, rest].flatMap(({ items }) => items.map(({ message }) => message.id))
  expect([ids.length, new Set(ids).size]).toEqual([10, 10])
  const times = (await operations.messages()).items.map(({ message }) => message.createdAt.getTime())
  expect(times).toEqual(times.toSorted((a, b) => a - b))
  const after = Buffer.from('[["0","us","1","x"]]').toString('base64url')
  await expect(operations.messages({ after })).rejects.toThrow('expected after to be the cursor')
})

it('names an unavailable partition, and reports no change as done', async () => {
  await using site = await openIncident()
  const { operations } = site
  const id = (await operations.messages({ tenant: 'us:1' })).items[0]?.message.id ?? ''
  site.cutOff()
  expect(await site.run('litebus status')).toMatchObject({
    code: 3,
    err: expect.stringContaining('partition us is unavailable'),
  })
  expect(await site.run('litebus migrate')).toMatchObject({
    code: 3,
    out: expect.stringContaining('Partition eu'),
  })
  expect((await site.run('litebus doctor')).out).toContain('Partition us is unavailable')
  for (const query of 'overview stalls messages dead-letters blocked-keys groups workers schedules sagas replays history audit'.split(
    ' ',
  ))
    expect(await site.page(query)).toContain('Partition us is unavailable')
  const confined = operationsOf(combinePartitions(site.storage, { only: 'eu' }))
  for (const call of [
    () => operations.message('inbox', id),
    () => operations.saga({ saga: 'cart', key: 'cart', tenant: 'us:1' }),
    () => operations.encryptionKeys(),
    () => operations.erase({ orderingKey: 'k', cancelUnfinished: true }, note),
    () => confined.erase({ tenant: 'eu:1', cancelUnfinished: true }, note),
    () => operations.act({ action: 'cancel', tenant: 'us:1', why: 'blocked' }, note),
    () => operations.deadLetters.plan(),
    () => operations.replay({ ...note, toAll: true, streams: ['shop'] }),
  ])
    await expect(call()).rejects.toThrow('partition us is unavailable')
  expect(await confined.act({ action: 'purge', state: 'awaiting' }, note)).toMatchObject({ count: 5 })
  expect(
    await site.run('litebus dead-letters purge --partition eu --all --reason gone --confirm 1'),
  ).toMatchObject({ code: 0 })
  await expect(operations.pause(note)).rejects.toThrow('The change has reached eu')

  site.proxy.accept()
  expect((await site.run('litebus doctor')).out).toContain('Partition us: The pauses or limits differ')
  await operations.pause(note)
  expect((await site.run('litebus doctor')).out).not.toContain('differ')
  site.proxy.stall()
  const silent = await operationsOf(site.open(site.urls))
    .overview()
    .finally(() => {
      site.proxy.resume()
    })
  expect(silent.unavailablePartitions).toEqual(['us'])
})

it('pauses a healthy partition while another one is silent', async () => {
  await using site = await openIncident()
  const isHeard = Promise.withResolvers<void>()
  const storage = site.open(site.urls)
  for (const [name, { operations }] of storage.partitions?.stores ?? [])
    if (name === 'us') Object.assign(operations, { awaitStandby: () => isHeard.promise })
  const healthy = operationsOf(combinePartitions(storage, { only: 'eu' }))
  const pausing = operationsOf(storage).pause(note)
  await until(async () => (await healthy.overview()).pauses.length === 1).finally(isHeard.resolve)
  await expect(pausing).resolves.toBeUndefined()
})

it('does not take a part of the service for the whole', async () => {
  await using site = await openIncident()
  const { eu } = site.urls
  for (const command of ['status', 'doctor', 'dead-letters groups', 'erase --tenant us:1 --dry-run'])
    expect(await site.run(`litebus ${command} --database "$EU_DATABASE_URL"`)).toMatchObject({
      code: 2,
      err: expect.stringContaining('found only the database of partition eu'),
    })
  for (const operations of [site.open({ eu }), site.open({ eu, us: eu })].map(operationsOf)) {
    expect(await operations.overview()).toMatchObject({ inbox: { parked: 1 }, unavailablePartitions: ['us'] })
    await expect(operations.erase({ tenant: 'us:1' }, note)).rejects.toThrow('partition us is unavailable')
  }
  const withoutHome = await site.run('litebus dead-letters groups', {
    EU_DATABASE_URL: await site.createDatabase(),
  })
  expect(withoutHome).toMatchObject({ code: 3, out: expect.stringContaining('BAD') })
})

it('erases a trail that crosses partitions, and the record of an erased tenant', async () => {
  await using site = await openIncident()
  const { bus, operations } = site
  let cause: { orderingKey: string } | { causationId: string } = { orderingKey: 'person' }
  for (const tenantId of [...tenants, ...tenants]) {
    const messageId = uuidV7()
    await bus.send(task, 'secret', { tenantId, messageId, correlationId: uuidV7(), ...cause })
    cause = { causationId: messageId }
  }
  await eventually(
    async () => {
      expect((await operations.previewErasure({ orderingKey: 'person' })).followUps).toEqual({
        finishedMessages: 3,
      })
    },
    { expectation: 'the follow-ups to succeed' },
  )
  expect(await operations.erase({ orderingKey: 'person', cancelUnfinished: true }, note)).toMatchObject({
    isComplete: false,
  })
  expect(await operations.erase({ orderingKey: 'person', followUps: true }, note)).toMatchObject({
    isComplete: true,
    erased: { finishedMessages: 3 },
  })

  const recorded = () => site.storage.partitions?.stores.get('us')?.inbox.partition?.tenants({ limit: 9 })
  await operations.erase({ tenant: 'us:1' }, note)
  expect(await recorded()).toEqual(['us:1'])
  await operations.erase({ tenant: 'us:1', cancelUnfinished: true }, note)
  expect(await recorded()).toEqual([])
})

it('replays all partitions under one id, also if only one has begun', async () => {
  await using site = await openIncident()
  const { operations, storage } = site
  const filter = { streams: ['shop'] }
  for (const tenantId of [...tenants, 'us:2']) await site.bus.publish(shipped, '', { tenantId })
  await eventually(
    async () => {
      expect((await operations.planReplay(filter)).retained?.count).toBe(3)
    },
    { expectation: 'the events to be published' },
  )
  const id = uuidV7()
  await storage.partitions?.stores.get('eu')?.operations.replays.begin({ id, ...note, filter })
  expect(await operations.resumeReplay(id)).toMatchObject({ queued: 3, isFinished: true })
  const confined = await operationsOf(combinePartitions(storage, { only: 'us' })).replay({
    ...note,
    ...filter,
    toAll: true,
  })
  await operations.resumeReplay(confined.id)
  expect((await operations.replays()).items).toMatchObject([{ queued: 2 }, { id, queued: 3 }])
})

it('names the unknown tenants whose messages wait', async () => {
  await using site = await openIncident()
  const transport = memoryTransport({ broker: site.broker })
  const orders = await site.start({
    service: 'orders',
    storage: storeAt(site.urls.eu),
    transport,
    handlers: [],
    sagas: [],
    publishes: [placed],
  })
  await orders.publish(placed, '', { tenantId: 'asia:1' })
  const problems = async () => JSON.stringify(await site.operations.doctor())
  await eventually(
    async () => {
      expect(await problems()).toMatch(/asia:1.*Add the tenants to partitionOf/u)
    },
    { expectation: 'the delivery to be kept' },
  )
  expect((await site.run('litebus messages --handler-group litebus-unplaced')).out).toContain('asia:1')
  await eventually(
    async () => {
      const { items } = await site.operations.messages({ group: 'litebus-unplaced' })
      expect(items).toMatchObject([{ reason: { code: 'delayed', detail: 'unclaimed' } }])
    },
    { expectation: 'the worker to report why it waits' },
  )
  expect(await site.run('litebus pause --all --reason test')).toMatchObject({ code: 0 })
  await site.operations.erase({ tenant: 'asia:1', cancelUnfinished: true }, note)
  expect(await problems()).not.toContain('asia:1')
})

it('checks transactions and roles in each partition, with only the grants of the manual', async () => {
  await using eu = await openInstallation()
  await using us = await openInstallation()
  const roles = async (grants: readonly string[]) => ({
    eu: (await eu.createRole(grants)).url,
    us: (await us.createRole(grants)).url,
  })
  const [application, admin, reader] = [
    await roles(writeGrants),
    await roles(writeGrants),
    await roles(readGrants),
  ]
  await using bus = await us.start({ storage: partitionsAt(application) })
  const transaction = us.scope.adopt(new pg.Client(application.eu), (client) => client.end())
  await transaction.connect()
  await transaction.query('begin')
  await bus.send(job, '', { tenantId: 'eu:1', transaction })
  await expect(bus.send(job, '', { tenantId: 'us:1', transaction })).rejects.toThrow(
    'partition us, found that of partition eu',
  )
  await transaction.query('rollback')
  const as = (urls: Readonly<Record<string, string>>) =>
    createOperations({
      storage: us.scope.use(
        partitionsAt(urls).forService({ ...profile, service: 'billing' }) as OperationsStorage &
          AsyncDisposable,
      ),
    })
  expect((await as(reader).overview()).partitions).toHaveLength(2)
  expect(await as(admin).redriveRefusal()).toBeUndefined()
  expect(await as({ ...admin, us: application.us }).redriveRefusal()).toContain("the application's role")
})

it('drops no rows of a tenant that has written since they were compared', async () => {
  await using site = await openInstallation()
  const { inbox } = site.storage
  const split = inbox.partition?.split
  const append = () =>
    inbox.append([
      { id: uuidV7(), tenantId: 't', contractName: 'job', contractVersion: 1, body: Buffer.from('1') },
    ])
  await append()
  const { digest = '' } = (await split?.survey(['t'])) ?? {}
  await append()
  expect(await split?.drop(['t'], digest, { ...note, subject: '' })).toBe(false)
  expect(await inbox.statusCounts()).toMatchObject({ awaiting: 2 })
})

it('refuses a change by an id that tenants of two partitions have used', async () => {
  await using site = await openIncident()
  const messageId = uuidV7()
  for (const tenantId of ['eu:2', 'us:2']) await site.bus.send(task, 'bad', { tenantId, messageId })
  await until(async () => (await site.operations.overview()).inbox.parked === 4, {
    expectation: 'two more dead letters',
  })
  const purge = 'litebus dead-letters purge --tenant us:2 --all --reason gone --confirm 1'
  expect((await site.run(purge)).err).toContain('found it in eu and us')
  await expect(site.operations.act({ action: 'correct', id: messageId, body: '""' }, note)).rejects.toThrow(
    'found it in eu and us',
  )
  expect(await site.run(`${purge} --partition us`)).toMatchObject({ code: 0 })
  expect((await site.operations.find(messageId)).items).toMatchObject([{ tenantId: 'eu:2' }])
})
