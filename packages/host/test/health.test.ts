import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError, TransportUnavailableError } from '@litebus/core'
import { healthHandler } from '../src/index.ts'
import { bench, forever } from './arrange.ts'

describe('health', () => {
  it('is up while every part with a probe can work; parts without one do not count', async () => {
    const { host, part } = bench()
    const subject = host([part('pool', { probe: () => Promise.resolve() }), part('plain')])
    const pool = [{ name: 'pool', status: 'up' }]
    expect(await subject.health()).toEqual({ status: 'down', parts: pool })
    await subject.start()
    expect(await subject.health()).toEqual({ status: 'up', parts: [{ name: 'pool', status: 'up' }] })
  })

  it('is down with the code of a probe error, never its text', async () => {
    const { host, part } = bench()
    const subject = host([
      part('pool', { probe: () => Promise.reject(new StoreUnavailableError('password=hunter2')) }),
      part('broker', {
        probe: () => {
          throw new TypeError('hunter2')
        },
      }),
      part('fine', { probe: () => undefined }),
    ])
    const health = await subject.health()
    expect(health).toEqual({
      status: 'down',
      parts: [
        { name: 'pool', status: 'down', error: 'STORE_UNAVAILABLE' },
        { name: 'broker', status: 'down', error: 'TypeError' },
        { name: 'fine', status: 'up' },
      ],
    })
  })

  it('names the cause of a broker error that came too late for the previous check, until it has passed', async () => {
    const { clock, host, part } = bench()
    let answer = Promise.withResolvers<undefined>()
    const subject = host([part('broker', { probe: () => answer.promise })], { probeTimeoutMs: 500 })
    const check = async () => (await Promise.all([subject.health(), clock.advance(500)]))[0].parts
    await check()
    answer.reject(new TransportUnavailableError('wrong password'))
    answer = Promise.withResolvers()
    expect(await check()).toEqual([
      { name: 'broker', status: 'down', error: 'TIMEOUT', reason: 'wrong password' },
    ])
    answer.resolve(undefined)
    expect(await check()).toEqual([{ name: 'broker', status: 'up' }])
  })

  it('probes all parts concurrently, each with a timeout', async () => {
    const { clock, host, part } = bench()
    const subject = host([part('a', { probe: forever }), part('b', { probe: forever })], {
      probeTimeoutMs: 500,
    })
    const health = subject.health()
    await clock.advance(500)
    expect(await health).toEqual({
      status: 'down',
      parts: [
        { name: 'a', status: 'down', error: 'TIMEOUT' },
        { name: 'b', status: 'down', error: 'TIMEOUT' },
      ],
    })
  })
})

describe('the handler of health requests', () => {
  const ask = async (answer: ReturnType<typeof healthHandler>, path: string, method = 'GET') => {
    const response = await answer(new Request(`http://service${path}`, { method }))
    return response === undefined ? undefined : [response.status, await response.text()]
  }

  it('serves reasons only on request', async () => {
    const { host, part } = bench()
    const subject = host([part('relay', { probe: () => ({ degradedBy: 'a full queue' }) })])
    await subject.start()
    const served = (more: object) => [
      200,
      JSON.stringify({ status: 'up', parts: [{ name: 'relay', status: 'up', degraded: true, ...more }] }),
    ]
    expect(await ask(healthHandler(subject), '/health/ready')).toEqual(served({}))
    expect(await ask(healthHandler(subject, { reasons: true }), '/health/ready')).toEqual(
      served({ reason: 'a full queue' }),
    )
  })

  it('tells an orchestrator to wait, and not to restart, while a part cannot work', async () => {
    const { host, part } = bench()
    let isGone = true
    const probe = () => {
      if (isGone) throw new StoreUnavailableError('hunter2')
    }
    const subject = host([part('pool', { probe })])
    const answer = healthHandler(subject)
    await subject.start()
    expect(await ask(answer, '/health/live')).toEqual([200, '{"status":"up"}'])
    expect(await ask(answer, '/health/ready?full')).toEqual([
      503,
      '{"status":"down","parts":[{"name":"pool","status":"down","error":"STORE_UNAVAILABLE"}]}',
    ])
    isGone = false
    expect(await ask(answer, '/health/ready', 'HEAD')).toEqual([200, ''])
  })

  it('leaves other paths to the service, and refuses methods other than GET and HEAD', async () => {
    const { host } = bench()
    const answer = healthHandler(host([]), { readyPath: '/ready' })
    expect(await ask(answer, '/orders')).toBeUndefined()
    expect(await ask(answer, '/health/ready')).toBeUndefined()
    expect(await ask(answer, '/ready', 'POST')).toEqual([405, ''])
  })

  it('reports degraded parts, and stays ready', async () => {
    const { host, part } = bench()
    const subject = host([part('work signal', { probe: () => 'degraded' })])
    await subject.start()
    expect(await subject.health()).toEqual({
      status: 'up',
      parts: [{ name: 'work signal', status: 'up', degraded: true }],
    })
  })
})
