import { describe, expect, it } from '@jest/globals'
import { eventually } from '../../../../integration-tests/support/services/eventually.ts'
import { storageKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole, startService, urlIn } from '../arrange.ts'

const plan = '?page=redrive'
const approval = (count: number) => ({ reason: 'reopened', count: String(count) })
const locationOf = (response: Response): string => response.headers.get('location') ?? 'none'

async function arrange(count: number) {
  const service = await startService(storageKind)
  const ids = await service.park(count)
  const { storage } = service
  return { ...service, ids, one: openConsole({ storage }), other: openConsole({ storage }) }
}

describe('a redrive', () => {
  it('is planned, approved and followed on different replicas, without later dead letters', async () => {
    await using service = await arrange(3)
    const { one, other } = service
    const action = await one.action(plan)
    await service.park(1, { visibility: { afterMs: 5 } })
    service.fix()
    const progress = locationOf(await other.post(action, approval(3)))
    expect(await other.shows(progress, '3 of 3')).toMatch(/Incomplete.*still has 1 dead letter/u)
    expect(await one.text(progress)).toMatch(/Redriven 3 Matching dead letters 1 .*on-call Reason reopened/u)
    expect(service.handled.toSorted()).toEqual(service.ids.toSorted())
  })

  it('stops at its first failure, and is not repeated by further submits to any replica', async () => {
    await using service = await arrange(3)
    const { one, other } = service
    const action = await one.action(plan)
    const twice = await Promise.all([one.post(action, approval(3)), one.post(action, approval(3))])
    const progress = locationOf(twice[0])
    expect(await one.shows(progress, 'Incomplete: 0 of 3')).toContain('1 of 1 failed again')
    expect([twice[1], await other.post(action, approval(3))].map(locationOf)).toEqual([progress, progress])
    expect(await other.text(progress)).toMatch(/Another instance.*Redriven 1 /u)
  })

  it('handles each message once if two replicas get the approval at the same time', async () => {
    await using service = await arrange(3)
    const { one, other } = service
    service.fix()
    const action = await one.action(plan)
    await Promise.all(
      [one, other].map(async ({ post, text }) => {
        const progress = locationOf(await post(action, approval(3)))
        // The later replica runs the redrive too, unless it already finds the audit record of the earlier one.
        await eventually(
          async () => {
            expect(await text(progress)).toMatch(/succeeded\.|Another instance.*Redriven 3 /u)
          },
          { expectation: 'the end of the redrive' },
        )
      }),
    )
    await eventually(
      () => {
        expect(service.handled.toSorted()).toEqual(service.ids.toSorted())
      },
      { expectation: 'each message once' },
    )
  })

  it('needs a plan, a reason and the count, and says how many have gone meanwhile', async () => {
    await using service = await arrange(3)
    const { post, action, text } = service.one
    const url = await action(plan)
    expect((await post(url, { count: '3' })).status).toBe(400)
    expect((await post(url, approval(2))).status).toBe(400)
    expect((await post(plan, approval(3))).status).toBe(400)
    await service.storage.inbox.purge({ ids: service.ids.slice(0, 1), states: ['parked'] }, { limit: 1 })
    expect(await text('?page=audit')).toContain('Nobody has')
    service.fix()
    await service.one.shows(locationOf(await post(url, approval(3))), 'Incomplete: 2 of 3')
  })

  it("is refused to the application's user", async () => {
    await using service = await arrange(1)
    const { text, post } = openConsole(await service.asApplication())
    expect(await text(plan)).toMatch(/for operators.*role (?:billing|root)/u)
    expect((await post(await service.one.action(plan), approval(1))).status).toBe(403)
  })

  it('of a key leaves the same key of another tenant alone', async () => {
    await using service = await arrange(0)
    const [id = ''] = await service.park(1, { orderingKey: 'k' })
    await service.park(1, { orderingKey: 'k', tenantId: 'other' })
    const page = await service.one.html(`?page=message&axis=inbox&id=${id}`)
    expect(await service.one.text(urlIn(page, /href="([^"]+)">Redrive/u))).toContain(' 1 dead letter would')
  })

  it('is audited on a storage without an audit', async () => {
    await using service = await arrange(1)
    await using app = openConsole({ storage: service.bus.storage })
    await app.post(await app.action(plan), approval(1))
    expect(await app.shows('?page=audit', '1 dead letter')).toContain('on-call reopened')
  })

  it('ends on shutdown while it waits for a worker, and leaves the rest to a new plan', async () => {
    await using service = await arrange(3)
    const { one, other } = service
    await service.bus.stop()
    const progress = locationOf(await one.post(await one.action(plan), approval(3)))
    await one.shows(progress, 'Redriven 1 ')
    await one.close()
    expect(await one.text(progress)).toMatch(/Incomplete.*shut down.*1 redriven message had no outcome/u)
    expect((await one.post(await other.action(plan), approval(2))).status).toBe(503)
    expect(await service.parked()).toBe(2)
  })

  it('can be stopped on the replica that runs it', async () => {
    await using service = await arrange(3)
    const { one, other } = service
    await service.bus.stop()
    const progress = locationOf(await one.post(await one.action(plan), approval(3)))
    const stop = await one.action(progress)
    expect((await other.post(stop, {})).status).toBe(409)
    expect(await one.text(locationOf(await one.post(stop, {})))).toContain('Stopped by on-call')
  })
})
