import { once } from 'node:events'
import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, isStepError, sendSignal, type BusOptions } from '@litebus/bus'
import { defineHandler, defineJob, reject, silentLogger as logger, type HandlerContext } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { until } from '../../../support/services/index.ts'
import { by, hour, note, parent, succeeded, workflow } from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage, type StorageKind } from '../../../support/storages/tested-storages.ts'

const [charge, payment] = [
  defineJob<number, unknown>({ name: 'charge', version: 1 }),
  defineJob<number, unknown>({ name: 'payment', version: 1 }),
]
type Work = (context: Pick<HandlerContext, 'signal'>) => Promise<unknown>
type Children = (work: Work) => NonNullable<BusOptions<unknown>['handlers']>

const plain: Children = (work) => [defineHandler({ contract: payment, handle: (_, own) => work(own) })]
const withStep =
  (method: 'step' | 'transactionalStep', options = {}): Children =>
  (work) => [
    defineWorkflow({
      contract: payment,
      async handle(_, context) {
        await context[method]('charge', work, options)
        await context.step('charge again', work)
      },
    }),
  ]
const withChild: Children = (work) => [
  defineWorkflow({ contract: payment, group: 'payments', handle: (n, { run }) => run('charge', charge, n) }),
  defineHandler({ contract: charge, handle: (_, own) => work(own) }),
]

/** A checkout that refunds if its payment is aborted. The charge notices its signal, but goes on until `finish`. */
async function checkout(
  kind: StorageKind,
  children: Children,
  { end = (): unknown => Promise.reject(new Error('aborted')), runOptions = {}, options = {} } = {},
) {
  const scope = new AsyncDisposableStack()
  const storage = scope.use(await testStorage(kind)).open()
  const [effects, errors] = [[] as string[], [] as unknown[]]
  const finished = Promise.withResolvers<undefined>()
  const work: Work = async ({ signal }) => {
    effects.push('begun')
    await once(signal, 'abort')
    effects.push('aborted')
    await finished.promise
    effects.push('charged')
    return end()
  }
  const flow = workflow(
    async ({ run, step, receive }) => {
      const controller = new AbortController()
      const { signal } = controller
      void receive('withdrawal', note, { timeoutMs: hour }).then(controller.abort.bind(controller))
      try {
        return await run('pay', payment, 1, { signal, ...runOptions })
      } catch (error) {
        await step('refund', () => void effects.push('refunded'), { mustFinish: true })
        return isStepError(error) && error.code
      }
    },
    { onCancel: 'throw' },
  )
  const handlers = [flow, ...children(work)]
  const onError = (error: unknown) => void errors.push(error)
  const bus = scope.use(createBus({ storage, logger, handlers, onError, ...options }))
  const finish = finished.resolve.bind(undefined, undefined)
  scope.defer(finish)
  await bus.start()
  const { id } = await bus.send(parent, 1)
  const job = bus.jobOf(parent, id)
  await until(() => effects.includes('begun'))
  const paymentId = String((await storage.inbox.steps.read(id)).find((one) => one.children)?.children?.[0])
  return Object.assign(scope, {
    ...{ bus, id, job, effects, errors, finish, paymentId },
    operations: createOperations({ storage, logger, principal: 'on-call' }),
    ended: () => job.wait({ timeoutMs: 20_000 }),
    aborted: () => until(() => effects.includes('aborted')),
  })
}

describe.each(storageKinds)('a running child in %s', (kind) => {
  it('that ends before its parent can watch it continues the parent in the same run', async () => {
    await using scope = new AsyncDisposableStack()
    const storage = scope.use(await testStorage(kind)).open()
    const workflows = storage.inbox.steps.workflows
    const watchChildren = workflows.watchChildren.bind(workflows)
    workflows.watchChildren = async (id, children) => {
      await bus.jobOf(payment, String(children[0])).wait({ timeoutMs: 20_000 })
      return watchChildren(id, children)
    }
    let runs = 0
    const flow = workflow(({ run }) => {
      runs += 1
      return run('pay', payment, 1)
    })
    const handlers = [flow, ...plain(() => Promise.resolve('paid'))]
    const bus = scope.use(createBus({ storage, logger, handlers }))
    await bus.start()
    const { id } = await bus.send(parent, 1)
    expect([await bus.jobOf(parent, id).wait({ timeoutMs: 20_000 }), runs]).toMatchObject([
      succeeded(succeeded('paid')),
      1,
    ])
  })

  describe.each([
    ['a plain job', plain],
    ['a workflow in a step', withStep('step')],
    ['a workflow in a transactional step', withStep('transactionalStep')],
    ['a workflow with a running child', withChild],
  ])('that is %s', (_, children) => {
    it.each(['JOB_CANCELLED', 'STEP_ABORTED'])('has ended before its parent gets %s', async (code) => {
      await using service = await checkout(kind, children)
      const { bus, id, job, effects, errors, paymentId } = service
      await (code === 'JOB_CANCELLED' ? job.cancel() : sendSignal(bus, note, 'no', { job: parent, id }))
      await service.aborted()
      const { state } = await bus.jobOf(payment, paymentId).status()
      service.finish()
      expect(await service.ended()).toEqual(succeeded(code))
      expect(effects).toEqual(['begun', 'aborted', 'charged', 'refunded'])
      expect([state, await bus.jobOf(payment, paymentId).status(), errors]).toEqual([
        expect.stringMatching(/running|waiting/),
        { state: 'cancelled' },
        [],
      ])
    })
  })

  it.each([
    ['its value is the outcome', plain, () => 'paid', expect.objectContaining(succeeded('paid'))],
    ['its rejection is no dead letter', plain, () => reject({ code: 'DECLINED' }), 'JOB_CANCELLED'],
    ['a workflow starts no further step', withStep('step'), () => 'paid', 'JOB_CANCELLED'],
  ])('is cancelled, and %s', async (_, children, end, result) => {
    await using service = await checkout(kind, children, { end })
    await service.job.cancel()
    await service.aborted()
    service.finish()
    expect(await service.ended()).toEqual(succeeded(result))
    expect(service.effects.filter((one) => one === 'begun')).toHaveLength(1)
  })

  it.each([
    [
      'its handler',
      (work: Work) => [defineHandler({ contract: payment, timeoutMs: 3000, handle: (_, own) => work(own) })],
    ],
    ['its step', withStep('step', { timeoutMs: 3000 })],
  ])('that hangs ends with the timeout of %s', async (_, children) => {
    await using service = await checkout(kind, children, { options: { worker: { abortWaitMs: 100 } } })
    await service.job.cancel()
    expect(await service.ended()).toEqual(succeeded('JOB_CANCELLED'))
    expect(service.effects).toEqual(['begun', 'aborted', 'refunded'])
  })

  it.each([
    ['a plain job', plain],
    ['a workflow with a hung child', withChild],
  ])('that is %s ends when an operator forces that', async (_, children) => {
    await using service = await checkout(kind, children)
    await service.job.cancel()
    await service.aborted()
    await service.operations.act({ action: 'cancel', ids: [service.paymentId], cleanup: false }, by)
    expect(await service.ended()).toEqual(succeeded('JOB_CANCELLED'))
    expect(service.effects).toEqual(['begun', 'aborted', 'refunded'])
  })

  it('still ends at once at the timeoutMs of its call', async () => {
    await using service = await checkout(kind, plain, { runOptions: { timeoutMs: 3000 } })
    expect(await service.ended()).toMatchObject(succeeded('CHILD_CANCELLED'))
    expect(service.effects).not.toContain('charged')
  })
})
