import { describe, expect, it, jest } from '@jest/globals'
import type { WorkflowOptions } from '@litebus/bus'
import { retry, silentLogger as logger } from '@litebus/core'
import {
  child,
  hour,
  open,
  succeeded,
  workflow,
  type Flow,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'

describe.each(storageKinds)('a changed workflow in %s', (kind) => {
  /** `deploy` replaces the handler, as a release does. */
  async function shop(first: Flow, options: Partial<WorkflowOptions<number>> = {}) {
    const warn = jest.fn()
    let current = workflow(first, options)
    const handler: typeof current = { ...current, handle: (n, context) => current.handle(n, context) }
    const service = await open(kind, handler, { logger: { ...logger, warn } })
    const deploy = (flow: Flow, more: Partial<WorkflowOptions<number>> = {}) =>
      void (current = workflow(flow, more))
    return Object.assign(service, { warn, deploy })
  }
  const checkout =
    (effects: string[], hasReview: (revision: number) => boolean): Flow =>
    async ({ step, sleep, revision }, n) => {
      const effect = (name: string) => step(name, () => void effects.push(`${name} ${String(n)}`))
      await effect('charge')
      if (hasReview(revision)) await effect('review')
      await effect('ship')
      await sleep('returns', hour)
      return revision
    }

  it('keeps the revision of each job, and lets it wait for an instance that has it', async () => {
    const effects: string[] = []
    const [before, after] = [checkout(effects, () => false), checkout(effects, (revision) => revision >= 2)]
    await using service = await shop(before)
    const earlier = await service.start(1)
    service.deploy(after, { revision: 2 })
    const later = await service.start(2)
    service.deploy(before)
    await service.bus.advance(2 * hour)
    expect([await earlier.status(), (await later.status()).state]).toEqual([succeeded(1), 'waiting'])
    service.deploy(after, { revision: 3 })
    await service.bus.advance(2 * hour)
    expect(await later.status()).toEqual(succeeded(2))
    expect(effects).toEqual(['charge 1', 'ship 1', 'charge 2', 'review 2', 'ship 2'])
    expect(service.warn).not.toHaveBeenCalledWith(expect.stringContaining('has changed'), expect.anything())
  })

  it('holds a step that has become a child even with warn, until a guard on the id serves both', async () => {
    const charged: number[] = []
    const paying =
      (isChild: (revision: number, id: string) => boolean): Flow =>
      async ({ step, run, sleep, revision, messageId }, n) => {
        if (isChild(revision, messageId)) await run('charge', child, n, { timeoutMs: 9 * hour })
        else await step('charge', () => void charged.push(n))
        await sleep('returns', hour)
        return n
      }
    await using service = await shop(paying(() => false))
    const earlier = await service.start(1)
    service.deploy(
      paying(() => true),
      { onChange: 'warn' },
    )
    const later = await service.start(2)
    await service.bus.advance((2 * hour) / 3)
    const last = await service.start(3)
    await service.bus.advance((2 * hour) / 3)
    expect((await earlier.status()).state).toBe('waiting')
    expect(service.warn).toHaveBeenCalledWith(expect.stringContaining('context.messageId'), expect.anything())
    service.deploy(
      paying((revision, id) => revision >= 2 || [later.id, last.id].includes(id)),
      { revision: 2 },
    )
    await service.bus.advance(2 * hour)
    expect([await earlier.status(), await last.status(), charged]).toEqual([succeeded(1), succeeded(3), [1]])
  })

  it('with onChange: warn, warns of an unguarded change, and names both steps', async () => {
    await using service = await shop(checkout([], () => false))
    const { id } = await service.start()
    service.deploy(
      checkout([], () => true),
      { onChange: 'warn' },
    )
    await service.bus.advance(2 * hour)
    expect(service.warn.mock.calls).toEqual([
      [
        expect.stringContaining('has changed'),
        { contractName: 'parent', messageId: id, storedStep: 'ship', newStep: 'review' },
      ],
    ])
  })

  it('holds such a job by default, until a release fits', async () => {
    const effects: string[] = []
    await using service = await shop(checkout(effects, () => false))
    const sent = await service.start()
    service.deploy(checkout(effects, () => true))
    await service.bus.advance(hour)
    expect((await sent.status()).state).toBe('waiting')
    expect(service.warn).toHaveBeenCalledWith(
      expect.stringContaining('stored step "ship", but "review"'),
      expect.anything(),
    )
    service.deploy(
      checkout(effects, (revision) => revision >= 2),
      { onChange: 'wait', revision: 2 },
    )
    await service.bus.advance(hour)
    expect([effects, await sent.status()]).toEqual([['charge 1', 'ship 1'], succeeded(1)])
  })

  it('holds a cancelled job whose cleanup has changed, also if its function has ended', async () => {
    const refunds: string[] = []
    const refunding =
      (name: string): Flow =>
      ({ sleep, step }) =>
        Promise.all([
          sleep('use', 9 * hour),
          sleep('pay', 9 * hour).finally(() =>
            step(
              name,
              ({ attempt }) => (attempt === 1 ? retry({ code: 'DOWN', afterMs: hour }) : refunds.push(name)),
              { mustFinish: true },
            ),
          ),
        ])
    const options = { onCancel: 'throw', onChange: 'wait' } as const
    await using service = await shop(refunding('refund'), options)
    const sent = await service.start()
    await sent.cancel()
    await service.bus.runUntilIdle()
    service.deploy(refunding('pay back'), options)
    await service.bus.advance(hour)
    expect((await sent.status()).state).toBe('waiting')
    service.deploy(refunding('refund'), options)
    await service.bus.advance(hour)
    expect([refunds, await sent.status()]).toEqual([['refund'], { state: 'cancelled' }])
  })
})
