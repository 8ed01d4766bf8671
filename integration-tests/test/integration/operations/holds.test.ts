import { once } from 'node:events'
import { expect, it } from '@jest/globals'
import { sendSignal, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler } from '@litebus/core'
import type { OperationsStore } from '@litebus/core/adapter'
import type { WaitReason } from '@litebus/processing/internal'
import { createOperations } from '@litebus/operations'
import { by, idle, inMemory, minute } from '../../../support/operations/in-memory.ts'
import { job } from '../../../support/operations/installation.ts'
import { hour, note, parent, workflow, type Flow } from '../../../support/storages/workflow-service.ts'

type Service = Awaited<ReturnType<typeof inMemory>>
type Handlers = NonNullable<BusOptions<unknown>['handlers']>

const waiting: Flow = async ({ step, receive }) => {
  await step('reserve', () => 1)
  return (await receive('payment', note, { timeoutMs: 2 * minute })).state
}
const hanging = defineHandler({
  contract: job,
  timeoutMs: hour,
  handle: async (_, { stopping }) => {
    await once(stopping, 'abort')
  },
})

/** Replaces the running release, after the service has been down until the timeout of the workflow. */
async function deploy(service: Service, scope: AsyncDisposableStack, handlers: Handlers): Promise<void> {
  await Promise.all([service.bus.stop(), service.clock.advance(5 * minute)])
  const bus = await service.another({ handlers })
  scope.defer(async () => {
    await Promise.all([bus.stop(), service.clock.advance(minute)])
  })
}

interface Case {
  readonly hold: WaitReason['hold']
  /** What `--why` selects it by, and the cause of its stall. */
  readonly names: readonly [why: string, cause: string]
  readonly says: RegExp
  readonly advises: RegExp
  readonly arrange: (service: Service, scope: AsyncDisposableStack, id: string) => Promise<unknown>
}

const unclaimed = ['unclaimed', 'unclaimed'] as const

it.each<Case>([
  {
    hold: 'revision',
    names: unclaimed,
    says: /revision 2/u,
    advises: /with that revision/u,
    arrange: (service, scope) => deploy(service, scope, [workflow(waiting)]),
  },
  {
    hold: 'changedWorkflow',
    names: unclaimed,
    says: /does not call the stored step "reserve"/u,
    advises: /former path/u,
    arrange: (service, scope) =>
      deploy(service, scope, [
        workflow(({ step }) => step('other', () => 1), { revision: 2, onChange: 'wait' }),
      ]),
  },
  {
    hold: 'noSteps',
    names: unclaimed,
    says: /handler has no steps/u,
    advises: /acceptsSteps/u,
    arrange: (service, scope) =>
      deploy(service, scope, [defineHandler({ contract: parent, handle: () => 1 })]),
  },
  {
    hold: 'newerVersion',
    names: unclaimed,
    says: /version 2 of note/u,
    advises: /with that version/u,
    async arrange({ bus, clock }, _, id) {
      await sendSignal(bus, defineContract<string>({ name: 'note', version: 2 }), '', { job: parent, id })
      await clock.advance(2 * minute)
    },
  },
  {
    hold: 'noTransaction',
    names: unclaimed,
    says: /open a transaction/u,
    advises: /pool size/u,
    async arrange(service, scope) {
      const flow: Flow = async (context, n) => {
        await waiting(context, n)
        await context.transactionalStep('release', () => 1)
      }
      const transaction = () => Promise.reject(new Error('the pool is exhausted'))
      await deploy(service, scope, [workflow(flow, { revision: 2, transaction })])
    },
  },
  {
    hold: 'backlog',
    names: ['delayed', 'timers'],
    says: /timeout of its step "payment" is held/u,
    advises: /backlog/u,
    async arrange(service, scope) {
      await service.operations.pause({ ...by, group: 'default' })
      await service.clock.advance(20_000)
      await service.bus.send(job, '')
      await Promise.all([service.bus.stop(), service.clock.advance(minute)])
      await service.operations.resume({ ...by, group: 'default' })
      await deploy(service, scope, [workflow(waiting, { revision: 2 }), hanging])
    },
  },
  {
    hold: 'openSender',
    names: ['delayed', 'timers'],
    says: /open transaction/u,
    advises: /end it/u,
    async arrange({ bus, clock }, scope, id) {
      const ended = Promise.withResolvers<undefined>()
      const sending = bus.transaction(async (transaction) => {
        await sendSignal(bus, note, '', { job: parent, id, transaction })
        await ended.promise
      })
      scope.defer(async () => {
        ended.resolve(undefined)
        await sending
      })
      await clock.advance(3 * minute)
    },
  },
])('gives the hold $hold its own reason and remedy', async ({ hold, names, says, advises, arrange }) => {
  await using service = await inMemory({ handlers: [workflow(waiting, { revision: 2 }), idle] })
  await using scope = new AsyncDisposableStack()
  const { bus, clock, operations } = service
  const { id } = await bus.send(parent, 1)
  await clock.advance(1000)
  await arrange(service, scope, id)
  await clock.advance(30_500)

  const remedy = expect.stringMatching(advises)
  const { reason } = (await operations.message('inbox', id)) ?? {}
  expect(reason).toMatchObject({ hold, text: expect.stringMatching(says), remedy })
  expect(await operations.doctor()).toMatchObject([{ problem: expect.stringMatching(says), remedy }])
  const ofMysql = {
    ...bus.storage,
    operations: { ...bus.storage.operations, system: 'mysql' } as OperationsStore,
  }
  const remedies = [reason, ...(await createOperations({ storage: ofMysql, clock }).doctor())].map(
    (one) => one?.remedy,
  )
  expect(remedies.map((text) => text?.includes('pg_stat_activity'))).toEqual([hold === 'openSender', false])
  expect([reason?.detail ?? reason?.code, ...(await service.causes())]).toEqual(names)
})

it('allows for a hold that no instance has reported', async () => {
  await using service = await inMemory({ handlers: [workflow(waiting), idle] })
  const { bus, clock, operations } = service
  const { id } = await bus.send(parent, 1)
  await clock.advance(1000)
  await using scope = new AsyncDisposableStack()
  await deploy(service, scope, [workflow(({ step }) => step('other', () => 1))])
  expect((await operations.message('inbox', id))?.reason).toEqual({
    code: 'delayed',
    detail: 'unclaimed',
    text: expect.stringContaining('It may be held'),
  })
})

it('counts all workflows that are held for one reason, and lists each as held', async () => {
  await using service = await inMemory({ handlers: [workflow(waiting, { revision: 2 }), idle] })
  await using scope = new AsyncDisposableStack()
  const { bus, clock, operations } = service
  for (let n = 0; n < 50; n++) await bus.send(parent, n)
  await clock.advance(1000)
  await deploy(service, scope, [workflow(waiting)])
  await clock.advance(30_500)

  expect(await operations.doctor()).toMatchObject([
    { problem: expect.stringContaining('At least 50 messages are held') },
  ])
  const { items } = await operations.messages()
  expect(items.map(({ reason }) => reason?.hold)).toEqual(Array(50).fill('revision'))
})

it.each([
  { scope: { contract: job.name, publishing: 'continue' }, overlap: 'allow', warns: true },
  { scope: { group: 'default' }, overlap: 'allow', warns: true },
  { scope: { group: 'default' }, overlap: 'skip', warns: true },
  { scope: { contract: parent.name, publishing: 'continue' }, overlap: 'allow', warns: false },
] as const)('warns of the ticks that a pause collects: %j', async ({ scope, overlap, warns }) => {
  await using service = await inMemory({
    handlers: [idle, workflow(waiting)],
    schedules: [
      { name: 'report', contract: job, cron: '* * * * *', missed: 'all', overlap, message: () => '' },
    ],
  })
  await service.operations.pause({ ...by, ...scope })
  await service.clock.advance(4 * minute)
  const [{ remedy } = { remedy: '' }] = await service.operations.doctor()
  expect(remedy).toContain('litebus resume')
  expect([remedy.includes('schedule report'), remedy.includes(`purge --contract ${job.name}`)]).toEqual([
    warns,
    warns,
  ])
})
