/* A service with one job that has steps, its child and a message that it can send. */
import { defineWorkflow, type BusOptions, type WorkflowContext, type WorkflowOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineJob,
  postpone,
  reject,
  silentLogger as logger,
} from '@litebus/core'
import { createOperations, type Action } from '@litebus/operations'
import { testStorage, type StorageKind } from './tested-storages.ts'

export type Options = Omit<BusOptions<unknown>, 'storage'>

export const hour = 3_600_000
export const parent = defineJob<number, unknown>({ name: 'parent', version: 1 })
export const child = defineJob<number, number>({ name: 'child', version: 1 })
export const note = defineContract<string>({ name: 'note', version: 1 })
export const by = { actor: 'on-call', reason: 'test' }
export const succeeded = (result: unknown) => ({ state: 'succeeded', result })

export type Flow = (context: WorkflowContext, n: number) => Promise<unknown>
/** Unlike the default, it can be cancelled. */
export const workflow = (flow: Flow, options: Omit<WorkflowOptions<number>, 'contract' | 'handle'> = {}) =>
  defineWorkflow({
    contract: parent,
    maxAttempts: 2,
    onCancel: 'stop',
    ...options,
    handle: (n, context) => flow(context, n),
  })

/** A child doubles its number, unless `hangs` or `fails` has that. */
export async function open(
  kind: StorageKind,
  handle: Flow | ReturnType<typeof workflow>,
  options: Options = {},
) {
  const scope = new AsyncDisposableStack()
  const data = scope.use(await testStorage(kind))
  const notes: string[] = []
  const [hangs, fails] = [new Set([0]), new Set([-1])]
  const handlers = [
    typeof handle === 'function' ? workflow(handle) : handle,
    defineHandler({ contract: note, handle: (text) => void notes.push(text) }),
    defineHandler({
      contract: child,
      handle: (n) =>
        hangs.has(n) ? postpone({ afterMs: hour / 6 }) : fails.has(n) ? reject({ code: 'BAD' }) : 2 * n,
    }),
  ]
  const bus = scope.use(await createTestBus({ ...data.forTestBus(), handlers, logger, ...options }))
  const { storage } = bus
  const operations = createOperations({
    storage,
    logger,
    principal: 'on-call',
    credentials: { application: ['app'] },
  })
  return Object.assign(scope, {
    ...{ bus, notes, hangs, fails, operations },
    act: (action: Action) => operations.act(action, by),
    unfinished: async () =>
      (await storage.inbox.query({ states: ['awaiting', 'retryScheduled'] })).records.length,
    async redrive(contract: string) {
      await storage.inbox.requeue({ contracts: [contract] })
      await bus.runUntilIdle()
    },
    async start(n = 1, more = {}) {
      const { id } = await bus.deliver(parent, n, more)
      return { id, ...bus.jobOf(parent, id), steps: async () => await storage.inbox.steps.read(id) }
    },
  })
}
