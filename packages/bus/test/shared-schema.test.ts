import { describe, expect, it } from '@jest/globals'
import type { Host } from '@litebus/host'
import { contractNamed, fixture } from './fixture.ts'

const sending = (...names: string[]) => ({ sends: names.map(contractNamed) })
const local = { transport: undefined, source: undefined } as never
const isDegraded = async (bus: Host) => (await bus.health()).parts.some(({ degraded }) => degraded)

describe('two buses on one storage', () => {
  it.each([
    ['consume different sources', ['placed'], {}, ['placed'], { source: 'mail' }],
    ['send different contracts', [], sending('a'), [], sending('b')],
    ['run different local jobs', ['a'], local, ['b'], local],
  ])('are reported while both run if they %s', async (_what, names, options, otherNames, otherOptions) => {
    await using f = fixture()
    const first = await f.start(names, options)
    const second = await f.start(otherNames, otherOptions)
    expect(f.logged).toEqual([expect.stringMatching(/another service.*schema:/)])
    await f.clock.advance(60_000)
    expect([await isDegraded(first), await isDegraded(second), f.logged.length]).toEqual([true, true, 2])
    await f.stop(second)
    expect(await isDegraded(first)).toBe(false)
  })

  it.each([
    ['replicas', ['a'], {}, ['a'], {}],
    ['releases that replace a handler and a send', ['a'], sending('x'), ['b'], sending('y')],
    ['releases that add a send', [], sending('x'), [], sending('x', 'y')],
    [
      'workers split by contract',
      ['a'],
      { ...(local as object), worker: { contracts: ['a'] } },
      ['b'],
      { ...(local as object), worker: { contracts: ['b'] } },
    ],
    ['a web process and a worker', [], sending('x'), ['a'], {}],
  ])('raise no alarm if they are %s', async (_what, names, options, otherNames, otherOptions) => {
    await using f = fixture()
    await f.start(names, options)
    const second = await f.start(otherNames, otherOptions)
    await f.clock.advance(60_000)
    expect([f.logged, await isDegraded(second)]).toEqual([[], false])
  })
})
