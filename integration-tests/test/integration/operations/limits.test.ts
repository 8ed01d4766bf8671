import { describe, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { job, openInstallation, readGrants } from '../../../support/operations/installation.ts'
import { until } from '../../../support/services/eventually.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const request = { group: 'default', actor: 'on-call', reason: 'quota' }
const hourly = { max: 1, perMs: 3_600_000 }

describe.each(storageKinds)('in %s', (kind) => {
  async function openService() {
    const scope = new AsyncDisposableStack()
    const seen: string[] = []
    const handlers = [defineHandler({ contract: job, handle: (text) => void seen.push(text) })]
    const bus = scope.use(
      await createTestBus({ handlers, ...scope.use(await testStorage(kind)).forTestBus() }),
    )
    for (const text of 'abcd') await bus.send(job, text)
    return Object.assign(scope, { bus, seen, operations: createOperations({ storage: bus.storage }) })
  }

  it('a test bus follows a rate until it is reset', async () => {
    await using service = await openService()
    const { bus, seen, operations } = service
    await operations.setLimits({ ...request, rateLimit: hourly })
    await bus.advance(1.5 * hourly.perMs)
    expect(seen).toEqual(['a', 'b'])
    await operations.resetLimits(request)
    await bus.runUntilIdle()
    expect(seen).toHaveLength(4)
    const first = await operations.auditTrail({ limit: 1 })
    const rest = await operations.auditTrail({ after: first.next })
    expect([...first.items, ...rest.items]).toMatchObject([
      { ...request, action: 'resetLimits' },
      { ...request, action: 'setLimits', override: { rateLimit: hourly } },
    ])
  })

  it('concurrent changes of different limits all apply, and are independent of a pause', async () => {
    await using service = await openService()
    const { operations } = service
    await operations.pause(request)
    await Promise.all(
      [{ concurrency: 2 }, { globalConcurrency: false as const }, { rateLimit: hourly }].map((patch) =>
        operations.setLimits({ ...request, ...patch }),
      ),
    )
    expect((await operations.overview()).pauses).toHaveLength(1)
    await operations.resume(request)
    await operations.setLimits({ ...request, concurrency: null, rateLimit: undefined })
    expect((await operations.limits('default')).limitChange?.override).toEqual({
      globalConcurrency: false,
      rateLimit: hourly,
    })
  })

  it('invalid changes are refused', async () => {
    await using service = await openService()
    const refusals: [object, string][] = [
      [{}, 'expected concurrency, globalConcurrency or rateLimit'],
      [{ concurrency: 0 }, 'expected concurrency'],
      [{ concurrency: false }, 'expected concurrency'],
      [{ globalConcurrency: '5' }, 'expected globalConcurrency'],
      [{ rateLimit: { max: 5 } }, 'rateLimit.perMs'],
      [{ concurency: 5 }, 'concurency'],
      [{ concurrency: 5, reason: ' ' }, 'expected reason'],
      [{ concurrency: 5, group: 'mial' }, 'of this service (default), found mial'],
    ]
    for (const [patch, text] of refusals)
      await expect(service.operations.setLimits({ ...request, ...patch })).rejects.toThrow(text)
    expect((await service.operations.auditTrail()).items).toEqual([])
  })
})

it('a limit reaches three instances, survives their restart, and leaves other groups alone', async () => {
  await using billing = await openInstallation()
  const seen = { default: [] as string[], mail: [] as string[] }
  const handlers = Object.entries(seen).map(([group, texts]) =>
    defineHandler({ contract: job, group, handle: (text) => void texts.push(text) }),
  )
  const start = () => billing.start({ handlers })
  const first = await Promise.all([start(), start(), start()])
  expect(
    await billing.cli('set-limits', 'mail', '--concurrency', '2', '--rate', '1/h', '--reason', 'quota'),
  ).toMatchObject({
    code: 0,
    out: expect.stringMatching(
      /mail +2 per instance, 1 per 3600 s +2 per instance, 1 per 3600 s by on-call at \S+$/,
    ),
  })
  for (const text of 'abc') await first[0].send(job, text)
  await until(() => seen.default.length === 3 && seen.mail.length > 0)
  await Promise.all(first.map((bus) => bus.stop()))

  const second = await start()
  expect([(await second.drain(500)).unhandled, seen.mail]).toEqual([2, ['a']])
  expect((await billing.cli('groups')).out).toMatch(/^mail .*1 per 3600 s by on-call/m)
  expect(await billing.cli('reset-limits', 'mail')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/mail +8 per instance\s*$/),
  })
  await until(() => seen.mail.length === 3)
  expect((await billing.cli('audit')).out).toMatch(
    /reset-limits +mail .*\n.*set-limits +mail: 2 per instance, 1 per 3600 s +- +on-call +quota/,
  )
})

it('set-limits refuses invalid values, and a role that may only read', async () => {
  await using billing = await openInstallation()
  await billing.start()
  const command = ['set-limits', 'default', '--reason', 'x']
  for (const [text, ...args] of [
    ['expected --concurrency, --global-concurrency or --rate'],
    ['use litebus pause', '--concurrency', '0'],
    ['such as 100/1m, found 100', '--rate', '100'],
    ['rateLimit.max', '--rate', '0/s'],
    ['with --burst', '--rate', 'none', '--burst', '2'],
  ] as const)
    expect(await billing.cli(...command, ...args)).toMatchObject({
      code: 2,
      err: expect.stringContaining(text),
    })
  const reader = await billing.createRole(readGrants)
  expect((await billing.cliAs(reader.url)(...command, '--rate', 'none')).code).toBe(1)
  expect(await billing.storage.control.limits.current()).toEqual([])
})

it('the CLI shows no running count for a group that has only steps', async () => {
  await using billing = await openInstallation()
  const handle = () => Promise.resolve()
  await billing.start({
    groups: { ai: { stepsOnly: true, rateLimit: hourly } },
    handlers: [defineWorkflow({ contract: job, handle })],
  })
  const { out } = await billing.cli('groups')
  expect(out).toMatch(/^ai +1 +0 +- /mu)
  expect(out).toMatch(/^default +1 +0 +0 /mu)
})
