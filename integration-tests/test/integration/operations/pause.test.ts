import { hostname } from 'node:os'
import { expect, it } from '@jest/globals'
import { defineHandler, reject } from '@litebus/core'
import { job, openBilling } from '../../../support/operations/installation.ts'
import { until } from '../../../support/services/eventually.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

it('a pause reaches three instances, survives their restart, and leaves other groups running', async () => {
  await using billing = await openBilling(databaseKind)
  const seen = { default: [] as string[], mail: [] as string[] }
  const handlers = Object.entries(seen).map(([group, texts]) =>
    defineHandler({ contract: job, group, handle: (text) => void texts.push(text) }),
  )
  const start = () => billing.start({ handlers, version: '1.2.3' })
  const first = await Promise.all([start(), start(), start()])

  const paused = await billing.cli('pause', 'mail', '--reason', 'provider is down')
  expect([paused.code, paused.out]).toEqual([
    0,
    expect.stringMatching(/mail +3 +3 +on-call at .*provider is down/),
  ])
  expect((await billing.cli('workers')).out.match(/default, mail +mail +up$/gm)).toHaveLength(3)
  await first[0].send(job, 'before', { orderingKey: 'k' })
  await Promise.all(first.map((bus) => bus.stop()))

  const second = await Promise.all([start(), start(), start()])
  const { id } = await second[0].send(job, 'after', { orderingKey: 'k' })
  await until(() => seen.default.length === 2)
  for (const bus of second) await bus.drain()
  expect(seen.mail).toEqual([])
  const shown = (await billing.cli('show', id)).out
  expect(shown).toMatch(new RegExp(`^id +${id}`))
  expect(shown).toContain('on-call has paused the handler group mail: provider is down')
  const listed = (await billing.cli('workers')).out.split('\n').filter((line) => line.startsWith(hostname()))
  expect(listed).toEqual(
    Array(3).fill(expect.stringMatching(`${String(process.pid)} +1.2.3 .*default, mail`)),
  )

  expect((await billing.cli('resume', 'mail')).code).toBe(0)
  await until(() => seen.mail.length === 2)
  expect(seen.mail).toEqual(['before', 'after'])
  expect((await billing.cli('audit')).out).toMatch(
    /resume +mail .*\n.*pause +mail +- +on-call +provider is down/,
  )
})

it('a pause lets the running handler finish, and releases prefetched messages without an attempt', async () => {
  await using billing = await openBilling(databaseKind)
  const gate = Promise.withResolvers<undefined>()
  const started: string[] = []
  const handler = defineHandler({
    contract: job,
    handle(text, { attempt }) {
      started.push(`${text}${String(attempt)}`)
      return gate.promise
    },
  })
  const bus = await billing.start({ handlers: [handler] })
  await bus.transaction(async () => {
    for (const text of 'abc') await bus.send(job, text, { orderingKey: 'k' })
  })
  await until(async () => (await bus.storage.inbox.statusCounts()).leased === 3)
  const { code } = await billing.cli('pause', '--all', '--reason', 'bad release')
  gate.resolve(undefined)
  expect([code, (await bus.drain()).unhandled, started]).toEqual([0, 2, ['a1']])

  expect(await billing.cli('resume', 'default')).toMatchObject({
    code: 3,
    err: 'The whole service is still paused: litebus resume --all',
  })
  await billing.cli('resume', '--all', '--no-wait')
  await until(() => started.length === 3)
  expect(started).toEqual(['a1', 'b1', 'c1'])
})

it('says so if no instance has confirmed a pause', async () => {
  await using billing = await openBilling(databaseKind)
  expect(await billing.cli('pause', '--all', '--reason', 'x')).toMatchObject({
    code: 0,
    err: expect.stringContaining('No running instance'),
  })
})

it.each([
  [['pause', 'mial', '--reason', 'x'], 'expected a handler group of this service (default), found mial'],
  [['pause', '', '--reason', 'x'], 'not blank'],
  [['pause', '--all'], 'expected --reason'],
])('%j is rejected and pauses nothing', async (args, text) => {
  await using billing = await openBilling(databaseKind)
  await billing.start()
  expect(await billing.cli(...args)).toMatchObject({ code: 2, err: expect.stringContaining(text) })
  expect(await billing.storage.control.pauses()).toEqual([])
})

it('warns in a redrive plan if the handlers of its messages are paused', async () => {
  await using billing = await openBilling(databaseKind)
  const handlers = [
    defineHandler({ contract: job, handle: () => reject({ code: 'NO_STOCK' }) }),
    defineHandler({ contract: job, group: 'mail', handle: () => undefined }),
  ]
  const bus = await billing.start({ handlers })
  await bus.send(job, 'a')
  await bus.drain()
  const notesOf = async (command: string) => (await billing.cli('dead-letters', command, '--dry-run')).err
  await billing.cli('pause', 'mail', '--reason', 'provider is down', '--no-wait')
  expect(await notesOf('redrive')).not.toContain('paused')
  await billing.cli('pause', '--all', '--reason', 'bad release', '--no-wait')
  expect(await notesOf('redrive')).toContain('on-call has paused the service: bad release')
  expect(await notesOf('purge')).not.toContain('paused')
})
