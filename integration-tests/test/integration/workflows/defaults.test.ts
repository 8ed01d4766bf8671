/* What a workflow does if it has set none of `onCancel`, `onWait` and `errors`. */
import { describe, expect, it, jest } from '@jest/globals'
import {
  checkWorkflows,
  createBus,
  defineWorkflow,
  isStepError,
  sendSignal,
  type WorkflowOptions,
} from '@litebus/bus'
import { defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import {
  by,
  child,
  hour,
  note,
  open,
  parent,
  succeeded,
  type Flow,
} from '../../../support/storages/workflow-service.ts'

type Terms = Pick<WorkflowOptions<number>, 'onCancel' | 'onWait'>
const inner = defineJob<number, unknown>({ name: 'inner', version: 1 })

/** A workflow whose options a test can replace, as a deployment does. */
function deployable(flow: Flow, contract = parent, first: Terms = {}) {
  const releaseOf = (terms: Terms) =>
    defineWorkflow({ contract, ...terms, handle: (n, context) => flow(context, n) })
  let release = releaseOf(first)
  const handler: typeof release = { ...release, handle: (n, context) => release.handle(n, context) }
  return { handler, deploy: (terms: Terms) => void (release = releaseOf(terms)) }
}

const reserving =
  (effects: string[], mustFinish = true): Flow =>
  async ({ step, sleep }) => {
    try {
      await step('reserve', () => void effects.push('reserved'))
      await sleep('confirmation', hour)
      await step('charge', () => void effects.push('charged'))
    } finally {
      await step('release', () => void effects.push('released'), { mustFinish })
    }
  }

describe.each(storageKinds)('a workflow in %s', (kind) => {
  describe('without onCancel', () => {
    it('is cancelled only before it has begun, or by an operator who skips the cleanup', async () => {
      const effects: string[] = []
      await using service = await open(kind, deployable(reserving(effects)).handler)
      const { bus, operations } = service
      expect(await bus.jobOf(parent, (await bus.send(parent, 1)).id).cancel()).toBe('cancelled')
      const [kept, skipped] = [await service.start(), await service.start()]
      await expect(kept.cancel()).rejects.toThrow(/onCancel: 'throw'.*onCancel: 'stop'/u)
      expect(await bus.storage.inbox.jobs.cancel(kept.id)).toBe(false)
      const plan = await operations.preview({ action: 'cancel', ids: [kept.id] })
      expect([
        plan.effects.cleaningUp,
        plan.refusal !== undefined,
        plan.choices.map(({ name }) => name),
      ]).toEqual([undefined, true, ['noCleanup']])
      await expect(service.act({ action: 'cancel', ids: [kept.id] })).rejects.toThrow('cleanup: false')
      await operations.act({ action: 'cancel', ids: [skipped.id], cleanup: false }, by)
      await bus.advance(2 * hour)
      expect([await kept.status(), await skipped.status()]).toEqual([
        succeeded(undefined),
        { state: 'cancelled' },
      ])
      expect(effects).toEqual(['reserved', 'reserved', 'charged', 'released'])
    })

    it.each([
      ['throw', ['reserved', 'released']],
      ['stop', ['reserved']],
    ] as const)('cancels a waiting job as the next release says: %s', async (onCancel, expected) => {
      const effects: string[] = []
      const { handler, deploy } = deployable(reserving(effects))
      await using service = await open(kind, handler)
      const job = await service.start()
      deploy({ onCancel })
      const handlers = [defineWorkflow({ contract: parent, onCancel, handle: () => undefined })]
      const next = createBus({ storage: service.bus.storage, handlers, logger })
      expect(await next.jobOf(parent, job.id).cancel()).toBe('cancelled')
      await service.bus.advance(2 * hour)
      expect([await job.status(), effects]).toEqual([{ state: 'cancelled' }, expected])
    })

    const ends: Record<string, Flow> = {
      'a deadline': ({ run }) =>
        run('inner', inner, 1, { timeoutMs: hour / 2 }).catch((error: unknown) =>
          isStepError(error, 'CHILD_CANCELLED'),
        ),
      'a lost race': ({ run, sleep }) =>
        Promise.race([
          run('inner', inner, 1, { mustFinish: false }),
          sleep('patience', hour / 2).then(() => true),
        ]),
    }
    describe.each(Object.entries(ends))('as a child that meets %s', (_, flow) => {
      async function family(terms: Terms) {
        const effects: string[] = []
        const own = deployable(reserving(effects), inner)
        const { handler } = deployable(flow, parent, terms)
        const service = await open(kind, handler, { handlers: [handler, own.handler] })
        const job = await service.start()
        await service.bus.advance(2 * hour)
        expect(await job.status()).toEqual(succeeded(true))
        return Object.assign(service, { effects, deploy: own.deploy })
      }

      it.each([
        ['throw', ['reserved', 'released']],
        ['stop', ['reserved']],
      ] as const)('takes the choice %s of its parent', async (onCancel, expected) => {
        await using service = await family({ onCancel })
        expect([service.effects, await service.bus.deadLetters(), await service.unfinished()]).toEqual([
          expected,
          [],
          0,
        ])
      })

      it('is a dead letter if its parent has no choice either, and cleans up once it has one', async () => {
        await using service = await family({})
        expect(await service.bus.deadLetters()).toMatchObject([
          { contract: 'inner', code: 'ON_CANCEL_MISSING' },
        ])
        expect(service.effects).toEqual(['reserved'])
        service.deploy({ onCancel: 'throw' })
        await service.redrive('inner')
        await service.bus.advance(hour)
        expect([service.effects, await service.bus.deadLetters()]).toEqual([['reserved', 'released'], []])
      })
    })
  })

  it('shows the calls that its cancellation has refused', async () => {
    await using service = await open(
      kind,
      deployable(reserving([], false), parent, { onCancel: 'throw' }).handler,
    )
    const job = await service.start()
    await job.cancel()
    await service.bus.advance(hour)
    const { steps = [] } = (await service.operations.message('inbox', job.id)) ?? {}
    expect(steps.filter(({ text }) => text.includes('refused')).map(({ name }) => name)).toEqual(['release'])
  })

  describe('whose child fails', () => {
    it('fails with its code, and goes on after a redrive of both', async () => {
      await using service = await open(kind, async ({ run, step }) => {
        const { result } = await run('charge', child, -1)
        return step('ship', () => result)
      })
      const job = await service.start()
      await service.bus.advance(hour)
      expect(await job.status()).toMatchObject({ failure: { code: 'BAD' } })
      service.fails.clear()
      for (const name of ['child', 'parent']) await service.redrive(name)
      await service.bus.advance(hour)
      expect(await job.status()).toEqual(succeeded(-2))
    })

    // `runAll` stores what `run` of release 1.7 stored.
    it.each([
      ['keeps its path if it has gone on', true, 'failed'],
      ['gets the error in every run if it has not', false, 'thrown'],
    ])('and that has stored that as an outcome %s', async (_, hasGoneOn, expected) => {
      let isUpgraded = false
      const flow: Flow = async ({ run, runAll, sleep }) => {
        const [end] = isUpgraded
          ? [await run('charge', child, -1).catch(() => ({ state: 'thrown' }))]
          : await runAll('charge', child, [-1])
        if (!isUpgraded && !hasGoneOn) throw new Error('the charge has failed')
        await sleep('rest', 2 * hour)
        return end.state
      }
      const backoff = { initialDelayMs: hour, maxDelayMs: hour, jitter: 'none' } as const
      await using service = await open(kind, flow, { worker: { backoff } })
      const job = await service.start()
      await service.bus.advance(hour / 2)
      isUpgraded = true
      await service.bus.advance(4 * hour)
      expect(await job.status()).toEqual(succeeded(expected))
    })
  })

  describe('that has an ordering key, and waits for a reply with that key', () => {
    const flow: Flow = async ({ receive }) => (await receive('payment', note, { timeoutMs: hour })).state
    async function checkout(first: Terms) {
      const { handler, deploy } = deployable(flow, parent, first)
      const forward = defineHandler({
        contract: note,
        async handle(id, context) {
          await sendSignal(context, note, id, { job: parent, id })
        },
      })
      const service = await open(kind, handler, { handlers: [handler, forward] })
      const job = await service.start(1, { orderingKey: 'order' })
      await service.bus.deliver(note, job.id, { orderingKey: 'order' })
      return Object.assign(service, { job, deploy })
    }

    // `holdKey` begins the wait as release 1.7 did.
    it.each<[string, Terms]>([
      ['at its first wait', {}],
      ['at the timeout of a wait that has begun', { onWait: 'holdKey' }],
    ])('is held %s, and gets the reply once it has onWait', async (_, first) => {
      await using service = await checkout(first)
      service.deploy({})
      await service.bus.advance(2 * hour)
      expect(await service.job.status()).toEqual({ state: 'waiting' })
      service.deploy({ onWait: 'releaseKey' })
      await service.bus.advance(2 * hour)
      expect(await service.job.status()).toEqual(succeeded('received'))
    })

    it('fails the check of a release without onWait', async () => {
      await using service = await checkout({ onWait: 'holdKey' })
      const handlers = [defineWorkflow({ contract: parent, handle: (n, context) => flow(context, n) })]
      const { findings } = await checkWorkflows(createBus({ storage: service.bus.storage, handlers, logger }))
      expect(findings).toMatchObject([{ severity: 'conflict', remedy: expect.stringContaining('onWait') }])
    })
  })

  it('keeps the progress of a finished step, and restores the progress after a redrive', async () => {
    let isBroken = true
    await using service = await open(kind, async ({ step, sleep, reportProgress }) => {
      reportProgress('begun')
      await step('extract', () => {
        reportProgress('extracted')
      })
      for (const name of ['first', 'second']) await sleep(name, hour)
      await step('bill', () => (isBroken ? Promise.reject(new Error('down')) : 1), { maxAttempts: 1 })
      await sleep('third', hour)
    })
    const job = await service.start()
    await service.bus.advance(1.5 * hour)
    expect(await job.status()).toEqual({ state: 'waiting', progress: 'extracted' })
    await service.bus.advance(hour)
    isBroken = false
    await service.redrive('parent')
    await service.bus.advance(hour / 2)
    expect(await job.status()).toEqual({ state: 'waiting', progress: 'begun' })
  })

  describe('that ends without receiving a signal', () => {
    const encryption = {
      keys: { k: Buffer.alloc(32, 1).toString('base64') },
      currentKey: 'k',
      identityKey: 'k',
    }
    it.each([
      ['by returning', {}],
      ['by a cancellation', {}],
      ['with encryption', { encryption }],
    ])('%s leaves a dead letter that blocks no key', async (how, options) => {
      const error = jest.fn()
      await using service = await open(kind, ({ sleep }) => sleep('release', hour), {
        ...options,
        logger: { ...logger, error, warn: error },
      })
      const job = await service.start(1, { orderingKey: 'order' })
      expect(await sendSignal(service.bus, note, 'paid', { job: parent, id: job.id })).toBe('sent')
      await service.bus.advance(hour / 2)
      if (how === 'by a cancellation') await job.cancel()
      await service.bus.advance(hour)
      await service.bus.deliver(note, 'behind', { orderingKey: 'order' })
      const letters = await service.bus.deadLetters()
      const code = 'SIGNAL_NOT_RECEIVED'
      expect(letters).toMatchObject([
        { contract: 'litebus.signal:note', code, message: { causationId: job.id } },
      ])
      expect([Buffer.from(letters[0]?.message.body ?? []).toString(), service.notes]).toEqual([
        '"paid"',
        ['behind'],
      ])
      expect(error).toHaveBeenCalledWith(
        expect.stringContaining('dead'),
        expect.objectContaining({ code, messageId: letters[0]?.message.id }),
      )
    })

    it.each([
      ['a plain job that has waited', true],
      ['a job whose last run is under way', false],
    ])('leaves one for %s', async (_, early) => {
      const signal = (id: string): Promise<unknown> =>
        sendSignal(service.bus, note, 'paid', { job: parent, id })
      const handler = defineHandler({
        contract: parent,
        async handle(_n, { messageId }) {
          if (!early) await signal(messageId)
        },
      })
      await using service = await open(kind, handler)
      const { id } = await service.bus.send(parent, 1, { afterMs: hour })
      if (early) await signal(id)
      await service.bus.advance(2 * hour)
      await service.bus.runUntilIdle()
      expect(await service.bus.deadLetters()).toMatchObject([{ code: 'SIGNAL_NOT_RECEIVED' }])
    })
  })
})
