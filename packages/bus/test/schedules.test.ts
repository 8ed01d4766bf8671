import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { defineContract, defineHandler, retry, silentLogger, type Clock, type LogFields } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { tickMs } from '../src/background/tasks.ts'
import { createBus, defineWorkflow, type Schedule } from '../src/index.ts'

const [hour, day] = [3_600_000, 86_400_000]
const remind = defineContract<string>({ name: 'remind', version: 1 })
const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
const recorder = (seen: string[]) =>
  defineHandler({ contract: remind, handle: (text) => void seen.push(text) })
const ticking = (cron: string, more: Partial<Schedule> = {}) => [
  { contract: remind, cron, missed: 'all' as const, message: (at: Date) => at.toISOString(), ...more },
]

describe('a schedule', () => {
  function cluster(startAt: string) {
    const clock = manualClock(Date.parse(startAt))
    const storage = memoryStorage({ clock })
    // Days pass here. Each instance would check its registration every second, where twice a minute keeps it alive.
    const schedule: Clock['schedule'] = (ms, run) => clock.schedule(ms === tickMs ? 30_000 : ms, run)
    const busClock = { ...clock, schedule }
    const seen: string[] = []
    const logged: string[] = []
    const log = (text: string, fields?: LogFields) => void logged.push(`${text} ${JSON.stringify(fields)}`)
    /** Runs one instance per list of schedules for some time. */
    const run = async (ms: number, instances: readonly Schedule[][], handler = recorder(seen)) => {
      const buses = instances.map((schedules) =>
        createBus({
          storage: { ...storage, inbox: storage.another().inbox },
          handlers: [handler],
          schedules,
          clock: busClock,
          logger: { ...silentLogger, info: log, warn: log, error: log },
          worker: { pollMs: hour, retention: false },
        }),
      )
      await Promise.all(buses.map((bus) => bus.start()))
      await clock.advance(ms)
      await Promise.all(buses.map((bus) => bus.stop()))
    }
    return { clock, seen, run, storage, logged }
  }

  it.each([
    ['2027-03-27T00:00Z', ['03-27T01:30', '03-28T01:00', '03-29T00:30']],
    ['2027-10-30T00:00Z', ['10-30T00:30', '10-31T00:30', '11-01T01:30']],
  ])(
    'runs once a day across the clock change after %s, on three restarting instances',
    async (startAt, ticks) => {
      const { seen, run } = cluster(startAt)
      const nightly = ticking('30 2 * * *', { timeZone: 'Europe/Berlin' })
      for (const hours of [24.7, 0.4, 0.6, 25]) await run(hours * hour, [nightly, nightly, nightly])
      expect(seen.map((time) => time.slice(5, 16))).toEqual(ticks)
    },
  )

  it.each([
    ['all', ['01', '02', '03', '04', '05']],
    ['once', ['01', '05']],
    ['skip', ['05']],
  ] as const)('with missed: %s catches up accordingly', async (missed, hours) => {
    const { clock, seen, run } = cluster('2027-01-01T00:30Z')
    await run(1000, [ticking('0 * * * *', { missed })])
    await clock.advance(4 * hour)
    await run(hour, [ticking('0 * * * *', { missed })])
    expect(seen.map((time) => time.slice(11, 13))).toEqual(hours)
  })

  it('with missed: once runs once, also if the service returns just after a tick', async () => {
    const { clock, seen, run } = cluster('2027-01-01T00:30Z')
    const often = ticking('*/10 * * * * *', { missed: 'once' })
    await run(1000, [often])
    await clock.advance(hour)
    await run(8000, [often])
    expect(seen).toEqual(['2027-01-01T00:30:10.000Z'])
  })

  it.each([
    ['all', 90],
    ['once', 1],
  ] as const)(
    'with missed: %s runs %i times after 90 days, whatever its payloads are',
    async (missed, count) => {
      for (const message of [() => 'same', (at: Date) => at.toISOString()]) {
        const { clock, seen, run } = cluster('2027-01-01T00:30Z')
        await run(1000, [ticking('0 3 * * *', { missed, message })])
        await clock.advance(90 * day)
        await run(hour / 4, [ticking('0 3 * * *', { missed, message })])
        expect(seen).toHaveLength(count)
      }
    },
  )

  it('follows the expressions of all running releases, and ends when it is removed', async () => {
    const { seen, run } = cluster('2027-01-01T00:30Z')
    await run(6 * hour, [ticking('0 */2 * * *'), ticking('0 */3 * * *')])
    await run(4 * hour, [ticking('0 */3 * * *')])
    await run(4 * hour, [[]])
    expect(seen.map((time) => time.slice(11, 13))).toEqual(['02', '03', '04', '06', '09'])
  })

  it('does not make up for a time that another expression has covered, but for a later outage', async () => {
    const { clock, seen, run } = cluster('2027-01-01T00:30Z')
    const [old, moved] = [ticking('45 2 * * *'), ticking('0 2 * * *')]
    await run(hour, [old])
    await run(2 * hour, [moved])
    await run(hour, [old])
    await clock.advance(day)
    await run(hour, [old])
    expect(seen.map((time) => time.slice(8, 16))).toEqual(['01T02:00', '02T02:45'])
  })

  it('keeps a missed tick when its expression changes, and invents none', async () => {
    const { clock, seen, run } = cluster('2027-01-01T00:30Z')
    await run(2 * hour, [ticking('0 3 * * *')])
    await clock.advance(3 * hour)
    await run(hour, [ticking('0 1,3 * * *')])
    expect(seen.map((time) => time.slice(11, 13))).toEqual(['03'])
  })

  it('continues after the clock was set back', async () => {
    const { clock, seen, run, storage, logged } = cluster('2027-01-01T00:30Z')
    await storage.timers.advance(
      { name: 'remind', expression: '0 * * * * UTC', nextAt: clock.now() + 30 * day },
      undefined,
      [],
    )
    await run(hour, [ticking('0 * * * *')])
    expect(seen).toHaveLength(1)
    expect(logged.join()).toContain('clock jump')
  })

  it('builds its message outside the context of the caller, and names itself if that fails', async () => {
    const { run, logged } = cluster('2027-01-01T00:30Z')
    const request = new AsyncLocalStorage<string>()
    const values: unknown[] = []
    const message = () => {
      if (values.push(request.getStore()) > 1) throw new Error('broken')
      return ''
    }
    await request.run('request', () => run(hour, [ticking('0 * * * *', { name: 'sales', message })]))
    expect(new Set(values)).toEqual(new Set([undefined]))
    expect(logged.join()).toContain('trying again {"schedule":"sales"')
  })

  it.each([
    [ticking('0 0 12 * * ?'), '"nextTicks":"2027-01-01T12:00:00.000Z, 2027-01-02T12'],
    [ticking('0 0 12 ? ? ?'), '"nextTicks":"2027-01-01T12'],
    [ticking('0 30 12 * ? *'), '"nextTicks":"2027-01-01T12:30'],
  ])('logs at start how it was understood (%#)', async (schedules, text) => {
    const { run, logged } = cluster('2027-01-01T00:30Z')
    await run(1000, [schedules])
    expect(logged.join()).toContain(text)
  })

  it.each([
    ['0 15 10 ? * 6L', 'UTC', '"0 15 10 ? * FRI#L"'],
    ['0 0 9 ? * 2', 'UTC', '"0 0 9 ? * MON"'],
    ['0 3 * * *', 'BST', 'Asia/Dhaka'],
    ['0 3 * * *', 'est', 'Europe/London'],
  ])('refuses %s in %s, which has two meanings', async (cron, timeZone, text) => {
    const options = { storage: memoryStorage(), handlers: [recorder([])] }
    expect(() => createBus({ ...options, schedules: ticking(cron, { timeZone }) })).toThrow(text)
    await expect(
      createBus(options).scheduleRecurring(remind, '', { key: 'a', missed: 'once', cron, timeZone }),
    ).rejects.toThrow(text)
  })

  describe('of a workflow', () => {
    const handlers = [
      defineWorkflow({ contract: remind, handle: (_, { step }) => step('a', () => undefined) }),
    ]
    const series = { key: 'a', cron: '0 3 * * *', missed: 'once' } as const

    it('is refused without overlap, whatever the function contains', async () => {
      const options = { storage: memoryStorage(), handlers }
      const question = /expected overlap .*'allow'.*'wait'.*'skip'/u
      expect(() => createBus({ ...options, schedules: ticking('0 3 * * *') })).toThrow(question)
      await expect(createBus(options).scheduleRecurring(remind, '', series)).rejects.toThrow(question)
    })

    it.each(['wait', 'allow', 'skip'] as const)('is accepted with overlap: %s', async (overlap) => {
      const bus = createBus({
        storage: memoryStorage(),
        handlers,
        schedules: ticking('0 3 * * *', { overlap }),
      })
      expect(await bus.scheduleRecurring(remind, '', { ...series, overlap })).toMatchObject({
        outcome: 'scheduled',
      })
    })
  })

  it.each([
    ['0 12 * * ? *', '0 12 * * *'],
    ['cron(0/15 8 ? * 2-6 *)', '0-59/15 8 * * MON-FRI'],
    ['0 8 ? * 3#2 2190', '0 0 8 * * TUE#2 2190'],
    ['0 8 ? * 6L *', '0 8 * * FRI#L'],
  ])('refuses the EventBridge expression %s, and suggests %s', (foreign, translation) => {
    const create = (cron: string) => () =>
      createBus({ storage: memoryStorage(), handlers: [recorder([])], schedules: ticking(cron) })
    expect(create(foreign)).toThrow(`write "${translation}"`)
    expect(create(translation)).not.toThrow()
  })

  it('with overlap: skip omits ticks while the previous message is not done', async () => {
    const { seen, run } = cluster('2027-01-01T00:30Z')
    const slow = defineHandler({
      contract: remind,
      handle: (time, { attempt }) =>
        attempt === 1 ? retry({ code: 'SLOW', afterMs: 1.5 * hour }) : void seen.push(time),
    })
    await run(hour, [ticking('0 1 * * *', { overlap: 'skip' })], slow)
    await run(4 * hour, [ticking('0 * * * *', { overlap: 'skip' })], slow)
    expect(seen.map((time) => time.slice(11, 13))).toEqual(['01', '03'])
  })

  it.each([
    [[{ contract: remind, cron: '0 3 * * *' } as Schedule], /expected missed .*'all' if .*'once' if/u],
    [ticking('every day'), 'cron expression'],
    [ticking('0 3 * * *', { timeZone: 'Berlin' }), 'IANA time zone'],
    [ticking('0 0 31 2 *'), 'next tick'],
    [ticking('0 3 * * *', { contract: placed }), 'handler of placed'],
    [[...ticking('0 3 * * *'), ...ticking('0 4 * * *')], 'give each a name'],
  ])('is refused if it is invalid (%#)', (schedules, fault) => {
    expect(() => createBus({ storage: memoryStorage(), handlers: [recorder([])], schedules })).toThrow(fault)
  })
})
