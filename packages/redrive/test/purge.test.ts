import { expect, it } from '@jest/globals'
import { hopHeaders } from '@litebus/core/adapter'
import { approval, bench, source } from './arrange.ts'

it('is audited without a target, and does not count as a redrive', async () => {
  const { parkRows, redrive, audit } = bench()
  const [id = ''] = await parkRows(2, 'A')
  const tool = redrive()
  const plan = await tool.plan({ places: ['inbox'], messageIds: [id], forPurge: true })
  await tool.purge(plan, { approval: approval() })
  expect(audit.records.map(({ step, target }) => [step, target])).toEqual([
    ['intended', undefined],
    ['settled', undefined],
  ])
  expect((await tool.groups({ places: ['inbox'] })).groups).toMatchObject([{ count: 1, redrives: 0 }])
})

it('leaves the letters that its plan has refused', async () => {
  const { park, redrive } = bench()
  const [messageId] = await park(1, { 'msg.redrive-id': 'r' })
  await park(1)
  const tool = redrive()
  await tool.purge(await tool.plan({ places: [source], redriveId: 'r' }), { approval: approval() })
  expect(await tool.list()).toMatchObject([{ messageId }])
})

it('reports its progress after each batch', async () => {
  const { parkRows, redrive } = bench()
  await parkRows(150, 'A')
  const tool = redrive()
  const told: number[] = []
  const plan = await tool.plan({ places: ['inbox'], forPurge: true })
  await tool.purge(plan, { approval: approval(), onProgress: (purged) => told.push(purged) })
  expect(told).toEqual([100, 150])
})

it.each(['purge', 'execute'] as const)(
  '%s leaves dead letters that have replaced the planned ones',
  async (act) => {
    const { park, redrive, ready } = bench()
    await park(3)
    const tool = redrive()
    const outdated = await tool.plan()
    await tool.purge(await tool.plan(), { approval: approval() })
    await park(1, { [hopHeaders.lastFailureAt]: '2026-02-01T00:00:00.000Z' })
    await tool[act](outdated, { approval: approval(), ...(act === 'execute' && { watchMs: 0 }) })
    expect(ready(source)).toBe(1)
  },
)

it('works with a memory audit of many records', async () => {
  const { parkRows, redrive, audit } = bench()
  await parkRows(2, 'A')
  const tool = redrive()
  const purgeOne = async () =>
    tool.purge(await tool.plan({ places: ['inbox'], limit: 1 }), { approval: approval() })
  await purgeOne()
  while (audit.records.length < 200_000) await audit.append([...audit.records])
  expect(await purgeOne()).toBe(1)
})
