/* Every call of a bus and of an operator that confirms a change, each with a target of its own. */
import { defineWorkflow, scheduleRecurring, sendSignal, type MessageBus } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { createOperations, type Action, type OperationsStorage } from '@litebus/operations'
import { until } from '../services/index.ts'
import { rerunsOf, signalsOf } from './one-action.ts'

export const payout = defineJob<string>({ name: 'payout', version: 1 })
const order = defineJob<string>({ name: 'order', version: 1 })
export const paid = defineContract<string>({ name: 'paid', version: 1, stream: 'payments' })
const approval = defineContract<string>({ name: 'approval', version: 1 })
const day = 86_400_000
const at = new Date('2100-01-01')
const by = { actor: 'on-call', reason: 'test' }
const once = (key: string) => ({ idempotency: { key } })

/** Its jobs wait for a signal, unless their payload is `ends`. */
const orderWorkflow = defineWorkflow({
  contract: order,
  onCancel: 'throw',
  async handle(payload, { step, receive }) {
    await step('reserve', () => undefined)
    if (payload !== 'ends') await receive('approval', approval, { timeoutMs: day })
  },
})

export const handlers = [orderWorkflow, defineHandler({ contract: payout, handle: () => undefined })]

/** What one call works with. Its bus is not started, so nothing else commits. */
interface Caller {
  readonly bus: MessageBus
  /** A key that no other call uses. */
  readonly key: string
  /** Runs a command of the CLI, and rejects unless it succeeds. */
  readonly cli: (...words: string[]) => Promise<unknown>
}

/** Creates the target of a call while a worker is running, and returns the call. */
type Arrange = (caller: Caller) => (() => Promise<unknown>) | Promise<() => Promise<unknown>>

const optionsOf = ({ bus }: Caller) => ({
  storage: bus.storage as OperationsStorage,
  credentials: { application: ['another'] },
  contracts: [payout, approval],
  logger,
})
const operationsOf = (caller: Caller) => createOperations(optionsOf(caller))
const plainOptionsOf = (caller: Caller) => {
  const { storage, credentials } = optionsOf(caller)
  return { storage, credentials, logger }
}

const delayed = async ({ bus, key }: Caller) =>
  (await bus.send(payout, key, { afterMs: day, orderingKey: key, tenantId: key })).id
const timer = async ({ bus, key }: Caller) => (await bus.schedule(payout, key, { key, at })).id
async function deadLetter(caller: Caller) {
  const id = await delayed(caller)
  await operationsOf(caller).act({ action: 'cancel', ids: [id] }, by)
  return id
}
async function workflow(caller: Caller, payload: 'waits' | 'ends') {
  const { id } = await caller.bus.send(order, payload)
  await until(async () => {
    const { message, steps = [] } = (await operationsOf(caller).message('inbox', id)) ?? {}
    return payload === 'ends'
      ? message?.state === 'succeeded'
      : steps.length === 2 && message?.state !== 'leased'
  })
  return id
}
const waiting = (caller: Caller) => workflow(caller, 'waits')
const ended = (caller: Caller) => workflow(caller, 'ends')

const plain =
  (call: (caller: Caller) => Promise<unknown>): Arrange =>
  (caller) =>
  () =>
    call(caller)
const on =
  (
    target: (caller: Caller) => Promise<string>,
    call: (caller: Caller, id: string) => Promise<unknown>,
  ): Arrange =>
  async (caller) => {
    const id = await target(caller)
    return () => call(caller, id)
  }
/** If its target is gone, the refusal of a call is an answer too, from which an operator concludes that the work is done. */
const orGone = (call: Promise<unknown>) =>
  call.catch((error: unknown) => {
    if (
      !/found (?:none|no |gone)|No running instance|is not (?:pending|running)|does not exist\./u.test(
        String(error),
      )
    )
      throw error
  })

const ofBus: Record<string, Arrange> = {
  send: plain(({ bus, key }) => bus.send(payout, key, once(key))),
  publish: plain(({ bus, key }) => bus.publish(paid, key, once(key))),
  'unique send': plain(({ bus, key }) => bus.send(payout, key, { uniqueKey: key })),
  'debounced job': plain(({ bus, key }) =>
    bus.schedule(payout, key, { key, afterMs: day, maxWaitMs: 2 * day }),
  ),
  schedule: plain(({ bus, key }) => bus.schedule(payout, key, { key, at })),
  'unique schedule': plain(({ bus, key }) => bus.schedule(payout, key, { key, at, unique: true })),
  scheduleRecurring: plain(({ bus, key }) =>
    scheduleRecurring(bus, payout, key, { key, missed: 'once', cron: '0 0 1 1 *' }),
  ),
  'cancel of a timer': on(timer, ({ bus, key }) => bus.cancel(payout, { key })),
  signal: on(waiting, ({ bus, key }, id) => sendSignal(bus, approval, key, { job: order, id, key })),
  'signal to an ended job': on(ended, ({ bus, key }, id) =>
    sendSignal(bus, approval, key, { job: order, id }),
  ),
  'cancel of a job': on(delayed, ({ bus }, id) => bus.jobOf(payout, id).cancel()),
  'cancel of a workflow that cleans up': on(waiting, ({ bus }, id) => bus.jobOf(order, id).cancel()),
}

const act = (caller: Caller, action: Action) => orGone(operationsOf(caller).act(action, by))
const actions: Record<
  Exclude<Action['action'], 'redrive' | 'rerun' | 'signal' | 'send' | 'replay' | `${string}Limits`>,
  Arrange
> = {
  runNow: on(delayed, (caller, id) => act(caller, { action: 'runNow', ids: [id] })),
  cancel: on(delayed, (caller, id) => act(caller, { action: 'cancel', ids: [id] })),
  skip: on(deadLetter, (caller, id) => act(caller, { action: 'skip', ids: [id] })),
  purge: on(deadLetter, (caller, id) => act(caller, { action: 'purge', ids: [id] })),
  correct: on(deadLetter, (caller, id) => act(caller, { action: 'correct', id, body: '"corrected"' })),
  cancelTimer: on(timer, (caller) =>
    act(caller, { action: 'cancelTimer', contract: 'payout', key: caller.key }),
  ),
  moveTimer: on(timer, (caller) =>
    act(caller, { action: 'moveTimer', contract: 'payout', key: caller.key, to: at }),
  ),
  runSchedule: plain((caller) => act(caller, { action: 'runSchedule', name: 'gone' })),
  unsubscribe: plain((caller) => act(caller, { action: 'unsubscribe', contract: 'gone', group: 'gone' })),
  endSaga: plain((caller) => act(caller, { action: 'endSaga', saga: 'gone', key: 'gone' })),
}

const redrive = (how: 'execute' | 'purge') =>
  on(deadLetter, async (caller, id) => {
    const { deadLetters } = operationsOf(caller)
    const plan = await deadLetters.plan({ messageIds: [id], forPurge: how === 'purge' })
    return deadLetters[how](plan, {
      approval: { approver: by.actor, reason: by.reason, scope: ['inbox'], expiresAt: at },
      ...(how === 'execute' && { watchMs: 0 }),
    })
  })

const confirmed = ['--reason', 'test', '--approver', 'on-call', '--confirm', '1']
const guarded = [...confirmed, '--application', 'another']
const ofOperator: Record<string, Arrange> = {
  ...actions,
  pause: plain((caller) => operationsOf(caller).pause(by)),
  resume: plain((caller) => operationsOf(caller).resume(by)),
  setLimits: plain((caller) => operationsOf(caller).setLimits({ group: 'default', concurrency: 3, ...by })),
  resetLimits: plain((caller) => operationsOf(caller).resetLimits({ group: 'default', ...by })),
  acknowledge: plain((caller) => orGone(operationsOf(caller).acknowledge({ name: 'gone', ...by }))),
  erase: on(deadLetter, (caller) => operationsOf(caller).erase({ tenant: caller.key }, by)),
  replay: plain((caller) => operationsOf(caller).replay({ toAll: true, tenants: [caller.key], ...by })),
  resumeReplay: on(
    async (caller) => (await operationsOf(caller).replay({ toAll: true, tenants: [caller.key], ...by })).id,
    (caller, id) => operationsOf(caller).resumeReplay(id),
  ),
  'redrive of dead letters': redrive('execute'),
  'purge of dead letters': redrive('purge'),
  rerun: on(ended, (caller, id) =>
    rerunsOf(plainOptionsOf(caller)).act({ ids: [id], sends: [], overtaken: true }, by),
  ),
  'rerun from a step': on(ended, (caller, id) =>
    rerunsOf(plainOptionsOf(caller)).act({ ids: [id], fromStep: 'reserve' }, by),
  ),
  "operator's signal": on(waiting, (caller, id) =>
    signalsOf(optionsOf(caller)).act({ id, signal: 'approval', body: '"yes"' }, by),
  ),
  'requeue of the store': on(deadLetter, ({ bus }, id) => bus.storage.inbox.requeue({ ids: [id] })),
  'purge of the store': on(deadLetter, ({ bus }, id) => bus.storage.inbox.purge({ ids: [id] })),
  'litebus cancel': on(delayed, ({ cli }, id) => cli('cancel', id, ...confirmed)),
  'litebus dead-letters redrive': on(deadLetter, ({ cli }, id) =>
    cli('dead-letters', 'redrive', '--message', id, '--watch', '0', ...guarded),
  ),
}

const inTransaction =
  (arrange: Arrange): Arrange =>
  async (caller) => {
    const call = await arrange(caller)
    return () => caller.bus.transaction(call)
  }

/** The calls by name. Those of an operator take no transaction. */
export const writingCalls: readonly (readonly [string, Arrange])[] = [
  ...Object.entries(ofBus),
  ...Object.entries(ofBus).map(
    ([name, arrange]) => [`${name} in a transaction`, inTransaction(arrange)] as const,
  ),
  ...Object.entries(ofOperator),
]
