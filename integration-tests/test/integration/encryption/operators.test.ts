import { fileURLToPath } from 'node:url'
import { expect, it } from '@jest/globals'
import { sendBatch } from '@litebus/bus'
import { createConsole } from '@litebus/console'
import { defineHandler, reject } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { job, openBilling } from '../../../support/operations/installation.ts'
import { encryption, keys, rotated, secret } from '../../../support/payloads/keys.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const withKeys = [
  '--encryption',
  fileURLToPath(new URL('../../../support/payloads/keys.ts', import.meta.url)),
]

it('operators read, search and correct content only with its key, and redrive without', async () => {
  await using service = await openBilling(databaseKind)
  const { cli, storage } = service
  const handlers = [
    defineHandler({ contract: job, handle: (text) => reject({ code: 'BAD', reason: `no ${text}` }) }),
  ]
  const bus = await service.start({ encryption, handlers })
  const { id } = await bus.send(job, secret)
  for (const text of ['order 1', 'order 2']) await bus.send(job, text)
  await bus.drain()
  await bus.stop()

  for (const command of [
    ['show', id],
    ['find', id],
    ['trace', id],
    ['dead-letters', 'list'],
  ]) {
    expect((await cli(...command, ...withKeys)).out).toContain(`no ${secret}`)
    expect((await cli(...command)).out).toContain('[encrypted with key k1]')
  }
  expect((await cli('payload', id, ...withKeys)).out).toBe(`"${secret}"`)
  expect(await cli('payload', id)).toMatchObject({ code: 2, err: expect.stringContaining('--encryption') })
  const reader = await service.createLogin('read')
  expect((await service.cliAs(reader.url)('encryption-keys')).out).toMatch(/k1\s+0\s+3\s+0\s+0\s+3/u)
  const groups = async (...flags: string[]) =>
    (await cli('dead-letters', 'groups', '--json', ...flags, ...withKeys)).out
  expect(await groups()).toContain('"text":"no order *","count":2')
  expect(await groups('--error', 'patient')).toContain('"count":1')
  const listWithoutKeys = async (error: string) => (await cli('dead-letters', 'list', '--error', error)).out
  expect(await listWithoutKeys('key')).not.toContain(id)
  expect(await listWithoutKeys('[encrypted with key k1]')).toContain(id)

  for (const [options, text] of [
    [{ encryption }, secret],
    [{}, 'cannot be decrypted'],
  ] as const) {
    await using web = createConsole({
      ...options,
      storage,
      authorize: () => ({ actor: 'on-call', permissions: ['view', 'payloads'] }),
    })
    const page = await web.fetch(new Request(`http://127.0.0.1/?page=payload&axis=inbox&id=${id}`))
    expect(await page.text()).toContain(text)
  }
  await expect(createOperations({ storage }).preview({ action: 'correct', id, body: '""' })).rejects.toThrow(
    'key k1',
  )
  await service.start({ encryption })
  const redrive = ['dead-letters', 'redrive', '--application', 'app', '--reason', 'fixed']
  expect(await cli(...redrive, '--all', '--error', 'order *', '--confirm', '2', ...withKeys)).toMatchObject({
    code: 0,
  })
  expect(await cli(...redrive, '--message', id, '--confirm', '1')).toMatchObject({ code: 0 })
})

it('a backlog without its key lets other messages pass, and uses no attempts', async () => {
  const count = process.env['LITEBUS_LONG'] === '1' ? 100_000 : 2000
  await using service = await openBilling(databaseKind)
  const sender = await service.start({ encryption: rotated, sendOnly: true })
  const entries = Array.from({ length: 2000 }, () => ({ message: secret }))
  for (let sent = 0; sent < count; sent += entries.length) await sendBatch(sender, job, entries)
  const available = new Map([
    ['k1', keys.k1],
    ['identity', keys.identity],
  ])
  let attempts = 0
  const bus = await service.start({
    encryption: { ...encryption, keys: (id) => available.get(id) },
    handlers: [defineHandler({ contract: job, handle: (_, { attempt }) => void (attempts += attempt) })],
  })
  const operations = createOperations({ storage: service.storage })
  const reaches = (sum: number) =>
    eventually(
      () => {
        expect(attempts).toBe(sum)
      },
      { expectation: 'the attempts', timeoutMs: 300_000 },
    )
  await bus.send(job, 'other')
  await reaches(1)
  expect((await operations.encryptionKeys()).at(-1)).toMatchObject({ keyId: 'k2', unfinished: count })
  await until(async () =>
    (await operations.messages({ limit: 2 })).items.every(({ reason }) => reason?.detail === 'noKey'),
  )
  available.set('k2', keys.k2)
  await until(() => attempts > 1)
  await operations.act({ action: 'runNow', why: 'delayed' }, { actor: 'on-call', reason: 'the key is back' })
  await reaches(count + 1)
}, 600_000)
