import { expect, it } from '@jest/globals'
import { defineHandler, noTelemetry, type Telemetry } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { fixture } from './fixture.ts'
import { partitionFixture, storeOf, task } from './partition-fixture.ts'

/** `read` returns the values of an instrument that are not 0, by their attributes. */
function meters() {
  const series: { name: string; key: string; value: () => number | undefined }[] = []
  const observe: Telemetry['observe'] = ({ name }, value, attributes = {}) => {
    series.push({ name, value, key: Object.values(attributes).join(' ') })
    return () => undefined
  }
  const record: Telemetry['record'] = (id, value, attributes) => void observe(id, () => value, attributes)
  return {
    telemetry: { ...noTelemetry, observe, record },
    read: (wanted: string) =>
      Object.fromEntries(
        series
          .filter(({ name, value }) => name === wanted && value() !== 0)
          .map(({ key, value }) => [key, value()]),
      ),
  }
}

it('measures wait, run time and attempts by group', async () => {
  await using f = fixture()
  const { telemetry, read } = meters()
  let calls = 0
  const handlers = [
    defineHandler({ contract: task, group: 'tax', handle: () => sleep(f.clock, 4000) }),
    defineHandler({
      contract: task,
      group: 'points',
      handle() {
        if (++calls === 1) throw new Error('down')
      },
    }),
  ]
  const bus = await f.start([], { service: 'shop', telemetry, handlers })
  for (const n of [1, 2]) await bus.send(task, n, { orderingKey: 'k' })
  await f.clock.advance(61_000)
  expect(read('litebus.inbox.processor.dispatch_duration')).toEqual({ task: 4000 })
  expect(read('litebus.inbox.group.run_duration')).toEqual({ tax: 4000 })
  expect(read('litebus.inbox.group.mean_attempts')).toEqual({ tax: 1, points: 1.5 })
  expect(read('litebus.inbox.group.mean_wait')).toHaveProperty('tax')
  expect(read('litebus.problems')).toEqual({})
})

it('counts a problem that only the tables show', async () => {
  await using f = fixture()
  const { telemetry, read } = meters()
  const bus = await f.start([], {
    service: 'shop',
    telemetry,
    sendOnly: true,
    handlers: [defineHandler({ contract: task, handle: () => undefined })],
  })
  await bus.send(task, 1)
  await f.clock.advance(61_000)
  expect(read('litebus.problems')).toEqual({ 'workers error': 1 })
})

it('does not count a finding that only says that a check could not run', async () => {
  await using f = fixture()
  const { telemetry, read } = meters()
  const storage = memoryStorage({ clock: f.clock })
  const finding = { severity: 'warning', problem: 'A problem.', remedy: 'A remedy.' } as const
  const findings = [
    { ...finding, check: 'permissions', isUnchecked: true },
    { ...finding, check: 'retention' },
  ] as const
  const operations = { ...storage.operations, diagnose: () => Promise.resolve(findings) }
  await f.start(['task'], { telemetry, storage: { ...storage, operations } })
  await f.clock.advance(61_000)
  expect(read('litebus.problems')).toEqual({ 'retention warning': 1 })
})

it('counts a partition that is unavailable, at the start or later', async () => {
  await using f = partitionFixture()
  const { telemetry, read } = meters()
  await f.finish((await f.start()).stop())
  const restore = f.interrupt('b', 'refuses')
  await f.start({ telemetry })
  expect(read('litebus.problems')).toEqual({ 'schema error b': 1 })
  restore()
  await f.clock.advance(31_000)
  expect(read('litebus.problems')).not.toHaveProperty('schema error b')
  f.interrupt('c', 'refuses')
  await f.clock.advance(31_000)
  expect(read('litebus.problems')).toMatchObject({ 'schema error c': 1 })
})

it('counts a partition whose limits differ from those of home', async () => {
  await using f = partitionFixture()
  const { telemetry, read } = meters()
  const bus = await f.start({ telemetry })
  for (const name of ['a', 'b'])
    await storeOf(bus, name).control.limits.record(
      { group: 'default', actor: 'on-call', reason: 'load' },
      { concurrency: 1 },
    )
  await f.clock.advance(61_000)
  expect(read('litebus.problems')).toEqual({ 'workers warning c': 1 })
})
