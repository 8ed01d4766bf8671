import { describe, expect, it } from '@jest/globals'
import { sendBatch } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, defineJob, reject } from '@litebus/core'
import { createOperations, type MessageSelection } from '@litebus/operations'
import { by } from '../../../support/operations/in-memory.ts'
import { job, openBilling } from '../../../support/operations/installation.ts'
import { runLine } from '../../../support/operations/runbook.ts'
import { encryption } from '../../../support/payloads/keys.ts'
import { journalSaga, noted, opened, work } from '../../../support/sagas/journal-saga.ts'
import { databaseKind, storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const afterMs = 3_600_000
const failing = defineHandler({
  contract: job,
  group: 'mail',
  handle: (reason) => reject({ code: 'BOUNCED', reason }),
})
const roles = { principal: 'on-call', credentials: { application: ['app'] } }

describe.each(storageKinds)('a selection in %s', (kind) => {
  async function open() {
    const bus = await createTestBus({
      encryption,
      handlers: [failing],
      ...(await testStorage(kind)).forTestBus(),
    })
    for (const text of ['mailbox full', 'behind']) await bus.send(job, text, { orderingKey: 'k' })
    await bus.send(job, 'unknown user')
    await bus.runUntilIdle()
    return Object.assign(bus, {
      operations: createOperations({ storage: bus.storage, encryption, ...roles }),
    })
  }

  it('means the same in lists, counts and actions', async () => {
    await using bus = await open()
    const { operations } = bus
    const at = new Date(Number((await operations.messages()).items[0]?.message.createdAt))
    const cases: [MessageSelection, number][] = [
      [{ state: 'parked', error: 'box f' }, 1],
      [{ state: 'parked', error: 'BOUNCED' }, 2],
      [{ why: 'deadLettered' }, 2],
      [{ why: 'blocked' }, 1],
      [{ why: 'delayed' }, 0],
      [{ from: at }, 1],
      [{ before: at }, 0],
      [{ encryptionKey: 'k1' }, 1],
      [{ encryptionKey: 'k' }, 0],
    ]
    for (const [selection, count] of cases)
      expect([
        selection,
        (await operations.messages(selection)).items.length,
        (await operations.counts('group', selection))[0]?.count ?? 0,
        (await operations.preview({ action: 'purge', ...selection })).count,
      ]).toEqual([selection, count, count, count])
    for (const [error, count] of [
      ['full', 1],
      ['unknown', 0],
    ] as const) {
      expect((await operations.heldKeys({ error })).items).toHaveLength(count)
      expect((await operations.blockedKeys({ error })).items).toHaveLength(count)
    }
    expect(await operations.act({ action: 'purge', why: 'delayed' }, by)).toMatchObject({ count: 0 })
    await expect(operations.preview({ action: 'purge', error: '' })).rejects.toThrow('expected')
    const restricted = createOperations({ storage: bus.storage, encryption, hideErrorTexts: true })
    const keyless = createOperations({ storage: bus.storage })
    for (const blind of [restricted, keyless])
      for (const error of ['mailbox', 'permission', 'key'])
        expect((await blind.messages({ state: 'parked', error })).items).toEqual([])
  })

  it('cancels a message whose state changes during the action', async () => {
    await using bus = await open()
    const {
      inbox,
      operations: { work: store },
    } = bus.storage
    await bus.send(job, '', { tenantId: 'busy' })
    const { envelopes } = await inbox.lease({
      owner: 'w',
      group: 'mail',
      limit: 1,
      leaseMs: afterMs,
      maxAttempts: 3,
    })
    expect(envelopes).toHaveLength(1)
    const change = store.changeMessages.bind(store)
    store.changeMessages = async (...given) => {
      if ((given[0].filter.state ?? 'leased') === 'leased')
        await inbox.settle(
          envelopes.map(({ lease }) => ({
            kind: 'retry',
            lease,
            delayMs: afterMs,
            category: 'DEPENDENCY',
            code: 'LATER',
          })),
        )
      return change(...given)
    }
    expect(
      await bus.operations.act({ action: 'cancel', tenant: 'busy', encryptionKey: 'k1' }, by),
    ).toMatchObject({ count: 1 })
  })

  it('leaves one entry for a flood, which neither counts as dead letters nor hides failures', async () => {
    await using bus = await open()
    const { operations } = bus
    await operations.act({ action: 'purge', state: 'parked', error: 'unknown' }, by)
    await sendBatch(
      bus,
      job,
      Array.from({ length: 1100 }, () => ({ message: '' })),
      { afterMs, tenantId: 'acme' },
    )
    await operations.act({ action: 'cancel', tenant: 'acme' }, by)
    expect((await operations.overview()).inbox).toMatchObject({ parked: 1101, cancelled: 1100 })
    const { parked = 0, cancelled = 0 } = (await bus.storage.inbox.queueStatistics()) ?? {}
    expect(parked - cancelled).toBe(1)
    await operations.act({ action: 'purge', why: 'cancelled' }, by)
    expect((await operations.auditTrail()).items).toMatchObject([
      { action: 'purge', count: 1100 },
      { action: 'cancel', count: 1100 },
      { action: 'purge', count: 1 },
    ])
    const { next: after } = await operations.auditTrail({ action: 'purge', limit: 1 })
    expect(await operations.auditTrail({ action: 'purge', limit: 1, after })).toEqual({
      items: [expect.objectContaining({ count: 1 })],
    })
    expect((await operations.pastFailures('inbox')).items).toMatchObject([
      { failures: [{ code: 'BOUNCED' }] },
    ])
    expect((await operations.pastFailures('inbox', { group: 'other' })).items).toEqual([])
  })
})

it('the commands read ids and options alike, and name what would match', async () => {
  await using service = await openBilling(databaseKind)
  const sum = defineJob<number, number>({ name: 'sum', version: 1 })
  const bus = await service.start({
    handlers: [failing, defineHandler({ contract: sum, handle: (n) => n + 1 })],
  })
  const { id } = await bus.send(job, 'full', { orderingKey: 'k' })
  const done = await bus.send(sum, 41)
  await bus.schedule(job, '', { key: 't', afterMs })
  await bus.drain()
  const env = {
    LITEBUS_DATABASE_URL: service.url,
    LITEBUS_SERVICE: 'billing',
    LITEBUS_APPLICATION_USERS: 'app',
    USER: 'ann',
  }
  const { sourceId = id, id: own = '' } =
    (await service.storage.inbox.query({ states: ['parked'] })).records[0]?.message ?? {}
  for (const [line, text] of Object.entries({
    'messages --handler-group mail': 'has matches: litebus messages --state dead-letter --handler-group mail',
    'purge --state dead-letter --tenant k --all': 'has matches: litebus messages --state dead-letter --key k',
    "erase --key 'k ' --dry-run": 'has matches: --key k',
    'messages --why dead-lettered --error full --from 1h': own,
    'messages --why late': 'expected one of queued',
    [`payload ${sourceId}`]: '"full"',
    [`purge ${sourceId} --dry-run`]: '1 message would',
    [`purge ${sourceId} --reason again --confirm 1`]: `instead, pass ${own}`,
    [`redrive ${sourceId} --dry-run`]: 'BOUNCED',
    [`show ${done.id} --result`]: 'result           42',
    'move-timer t --to 2020-01-01 --dry-run': 'in the past',
    'timers --key t --contract sum': 'No pending timer matches',
    [`erase --message ${done.id} --reason request --confirm 1`]: 'remnants: 1',
    [`payload ${done.id}`]: 'erased by ann',
    'audit --action erase --approver ann --from 1h': 'request',
  })) {
    const { out, err } = await runLine(`litebus ${line}`, { env })
    expect(`${line}\n${out}\n${err}`).toContain(text)
  }
  const operations = createOperations({ storage: service.storage })
  for (const [body, place] of Object.entries({
    '{\n "a" 1}': '2, column 6',
    '{"a":1,}': '1, column 8',
    '[1': '1, column 3',
  }))
    await expect(operations.preview({ action: 'correct', id: own, body })).rejects.toThrow(`line ${place}:`)
})

it('dead letters are selected by reason and encryption key, and cancelled ones revived only by name', async () => {
  await using service = await openBilling(databaseKind)
  const bus = await service.start({ handlers: [failing], encryption })
  for (const tenantId of ['a', 'b']) await bus.send(job, 'full', { tenantId })
  await bus.send(job, '', { afterMs })
  await bus.drain()
  await service.cli('cancel', '--all', '--why', 'delayed', '--reason', 'flood', '--confirm', '1')
  for (const [line, count] of Object.entries({
    'dead-letters list --encryption-key k1': 3,
    'dead-letters list --why dead-lettered --tenant a': 1,
    'dead-letters purge --dry-run --encryption-key k1': 3,
    'dead-letters purge --dry-run --encryption-key k2': 0,
    'dead-letters purge --dry-run --encryption-key k2 --error BOUNCED': 0,
    'redrive --dry-run --encryption-key k1': 2,
    'redrive --dry-run --why cancelled': 1,
    'redrive --dry-run --why cancelled --outbox': 0,
  })) {
    const { out, err } = await service.cli(...line.split(' '), '--json')
    const found = JSON.parse(out || '{}') as { count?: number; length?: number }
    expect({ line, err, count: found.count ?? found.length }).toMatchObject({ line, count })
  }
})

it('every suggested command runs as it is printed', async () => {
  await using service = await openBilling(databaseKind)
  const bus = await service.start({
    handlers: [failing, defineHandler({ contract: work, handle: () => 0 })],
    sagas: [journalSaga({ after: (text) => text !== 'bad' })],
  })
  const address = { orderingKey: "-it's $k", tenantId: 'a b' }
  for (const text of ['first', 'second']) await bus.send(job, text, address)
  await bus.send(opened, { id: '7', text: '' })
  await bus.send(noted, { id: '7', text: 'bad' })
  for (const tenantId of ['stays', 'goes']) await bus.send(job, '', { afterMs, tenantId })
  await bus.schedule(job, '', { key: '7', afterMs })
  await bus.drain()
  await service.cli('cancel', '--all', '--tenant', 'goes', '--reason', 'flood', '--confirm', '1')
  await service.cli('pause', 'journal', '--reason', 'repair', '--no-wait')
  const env = { LITEBUS_DATABASE_URL: service.url, LITEBUS_APPLICATION_USERS: 'app', USER: 'ann' }
  const lines = new Set(
    ['doctor', 'status', 'held-keys', 'groups', 'timers 7', 'find 7', 'erase --key 7'].map(
      (name) => `litebus ${name} --service billing`,
    ),
  )
  const names = new Set<string>()
  for (const line of lines) {
    const name = /^litebus ((?:dead-letters )?\S+)/u.exec(line)?.[1] ?? ''
    const { out: help } = await runLine(`litebus ${name} --help`, { env })
    // The suggestions are alternatives, so none may remove the object of another.
    const { code, out, err } = await runLine(help.includes('--dry-run') ? `${line} --dry-run` : line, { env })
    expect({ line, code, err }).toMatchObject({
      line,
      code: name === 'doctor' ? 3 : 0,
      err: expect.not.stringMatching(/Warning|matches/u),
    })
    names.add(name)
    for (const [found] of `${out}\n${err}`.matchAll(/litebus .*?(?=[.,] |\.?$)/gmu))
      if (!found.includes('--file FILE')) lines.add(found)
  }
  expect([...names]).toEqual(
    expect.arrayContaining([
      'resume',
      'skip',
      'run-now',
      'cancel',
      'purge',
      'show',
      'show-saga',
      'dead-letters redrive',
    ]),
  )
})
