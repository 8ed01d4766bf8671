import { describe, expect, it, jest } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { createConsole, type DataPermission, type Permission } from '../src/index.ts'
import { actions, pages } from '../src/routes.ts'
import { address, openConsole, operator, sameOrigin, startService } from './arrange.ts'

const without = (permission: Permission | DataPermission) => () => ({
  ...operator,
  permissions: operator.permissions.filter((one) => one !== permission),
  dataPermissions: operator.dataPermissions?.filter((one) => one !== permission),
})
const acting = [
  'replay',
  'resume-replay',
  'acknowledge',
  'redrive',
  'runNow',
  'cancel',
  'skip',
  'rerun',
  'moveTimer',
  'runSchedule',
]
const purging = ['purge', 'cancelTimer', 'endSaga', 'unsubscribe']
const reason = { reason: 'maintenance' }

describe('options', () => {
  it.each([
    [{}, 'expected authorize, found none'],
    [{ authorize: () => operator, titel: 'a' }, 'expected no option titel'],
    [{ authorize: () => operator, origins: ['http://app.test/ops'] }, 'origins without a path'],
    [{ authorize: () => operator, otherServices: {} }, 'expected service with otherServices'],
    [{ authorize: () => operator, service: 'a', otherServices: { a: {} } }, 'a name of its own'],
    [{ authorize: () => operator, service: 'a', otherServices: { b: {} } }, 'expected storage'],
  ])('%j are refused', (options, fault) => {
    expect(() => createConsole({ storage: memoryStorage(), ...options } as never)).toThrow(fault)
  })
})

describe('permissions', () => {
  it.each([
    ['an unknown user', () => undefined, [...pages.keys()], [...actions.keys()]],
    ['a user without view', without('view'), [...pages.keys()], [...actions.keys()]],
    [
      'a user without payloads',
      without('payloads'),
      ['payload', 'output', 'step-value', 'correct'],
      ['correct'],
    ],
    [
      'a user without act',
      without('act'),
      ['signal', 'signals', 'rerun-step', 'pause', 'resume', 'limits', 'reset-limits', ...acting],
      ['signal', 'signals', 'stop', 'pause', 'resume', 'limits', 'reset-limits', 'stop-replay', ...acting],
    ],
    [
      'a user without dataPermissions',
      () => ({ ...operator, dataPermissions: undefined }),
      ['correct', ...purging],
      ['correct', ...purging],
    ],
    [
      'a user without mayRerun',
      () => ({ ...operator, mayRerun: undefined }),
      ['rerun-step', 'rerun'],
      ['rerun'],
    ],
    [
      'a user without maySignal',
      () => ({ ...operator, maySignal: undefined }),
      ['signal', 'signals'],
      ['signal', 'signals'],
    ],
    ['a user without edit', without('edit'), ['correct'], ['correct']],
    ['a user without purge', without('purge'), purging, purging],
  ])('refuse %s exactly the routes that need more', async (_, authorize, gets, posts) => {
    const { get, post } = openConsole({ authorize })
    const refused = { gets: [] as string[], posts: [] as string[] }
    for (const page of pages.keys()) if ((await get(`?page=${page}`)).status === 403) refused.gets.push(page)
    for (const page of actions.keys())
      if ((await post(`?page=${page}`, reason)).status === 403) refused.posts.push(page)
    expect(refused).toEqual({ gets, posts })
  })

  it.each([undefined, true])('with mayPauseContracts %s decide on pausing a contract', async (may) => {
    await using service = await startService()
    const { storage } = service
    const group = 'contract:flood'
    await storage.control.setDesiredState(group, 'paused')
    const { get, post, html } = openConsole({
      storage,
      authorize: () => ({ ...operator, mayPauseContracts: may }),
    })
    for (const page of ['overview', 'workers', 'messages&contract=flood'])
      expect((await html(`?page=${page}`)).includes('group=contract')).toBe(may === true)
    for (const change of ['pause', 'resume']) {
      const query = `?page=${change}&group=${group}`
      expect([(await get(query)).status, (await post(query, reason)).status]).toEqual(
        may ? [200, 303] : [403, 403],
      )
    }
    expect(await storage.control.pauses()).toHaveLength(may ? 0 : 1)
  })

  it('show a viewer neither payloads nor actions', async () => {
    await using service = await startService()
    const { storage } = service
    const [id = ''] = await service.park(1, { orderingKey: 'k', headers: { token: 'secret' } })
    const { html } = openConsole({ storage, authorize: () => ({ actor: 'viewer', permissions: ['view'] }) })
    for (const page of pages.keys()) {
      expect(await html(`?page=${page}&axis=inbox&id=${id}&q=k`)).not.toMatch(
        /secret|page=(?:redrive|pause|limits|payload|skip|purge|correct|cancel|run)/u,
      )
    }
    expect(
      (await openConsole({ storage }).text(`?page=payload&axis=inbox&id=${id}`)).match(/secret/gu),
    ).toHaveLength(2)
  })

  it.each<readonly [string, () => unknown]>([
    ['throws', () => Promise.reject(new Error('bad token secret'))],
    ['returns true', () => true],
    ['restricts services with a Map', () => ({ ...operator, permissionsByService: new Map() })],
    ['names no actor', () => ({ ...operator, actor: ' ' })],
    ['returns its permissions as a string', () => ({ ...operator, permissions: 'view' })],
  ])('stay closed if authorize %s', async (_, authorize) => {
    const error = jest.fn()
    const response = await openConsole({
      authorize: authorize as never,
      logger: { ...silentLogger, error },
    }).get('')
    expect([response.status, error.mock.calls.length]).toEqual([500, 1])
    expect(JSON.stringify([await response.text(), error.mock.calls])).not.toContain('secret')
  })
})

describe('a change', () => {
  it.each([...actions.keys()])('by %s is refused from another site', async (page) => {
    expect(
      (await openConsole().post(`?page=${page}`, reason, { 'sec-fetch-site': 'cross-site' })).status,
    ).toBe(403)
  })

  it.each<readonly [Record<string, string>, number]>([
    [{ ...sameOrigin, origin: 'https://public.test' }, 303],
    [{ origin: 'http://app.test' }, 303],
    [{ origin: 'http://public.test', 'x-forwarded-host': 'public.test, inner.test' }, 303],
    [{ origin: 'http://listed.test' }, 303],
    [{ 'sec-fetch-site': 'cross-site', origin: 'http://app.test' }, 403],
    [{ 'sec-fetch-site': 'same-site' }, 403],
    [{ origin: 'http://app.test:81' }, 403],
    [{ origin: 'null' }, 403],
    [{}, 403],
  ])('with the headers %j is answered with %d', async (headers, status) => {
    const { post, text } = openConsole({ origins: ['http://listed.test'] })
    expect((await post('?page=pause', reason, headers)).status).toBe(status)
    expect((await text('?page=workers')).includes('is paused')).toBe(status === 303)
  })

  it.each([
    ['GET', null, 200],
    ['HEAD', null, 200],
    ['PUT', '{"reason":"a"}', 405],
    ['POST', '{"reason":" "}', 400],
    ['POST', '{"reason":["a"]}', 400],
    ['POST', 'null', 400],
    ['POST', '{', 400],
    ['POST', JSON.stringify({ reason: 'a', more: 'a'.repeat(20_000) }), 413],
  ])('is not made by invalid request %#, %s', async (method, body, status) => {
    const { fetch, text } = openConsole()
    const headers = { ...sameOrigin, 'content-type': 'application/json' }
    const response = await fetch(new Request(`${address}?page=pause&reason=a`, { method, headers, body }))
    expect(response.status).toBe(status)
    expect(response.headers.get('content-security-policy')).toMatch(/^default-src 'none'(?!.*unsafe)/u)
    expect(await text('?page=audit')).toContain('Nobody has')
  })
})
