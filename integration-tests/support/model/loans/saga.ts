/* The saga of a service with `loans`. Its keys recur, and no operator redrives or purges its dead letters. */
import type { GroupOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, failureOf, postpone, reject } from '@litebus/core'
import { defineSaga, type JobEnd, type LateContext } from '@litebus/saga'
import type { Environment } from '../environment.ts'
import type { SagaMessage } from '../observations.ts'
import type { Release } from '../releases.ts'

export const lentTo = (receiver: string) =>
  defineContract<SagaMessage>({ name: 'lent', version: 1, receiver })
export const usedIn = (receiver: string) =>
  defineContract<SagaMessage>({ name: 'used', version: 1, receiver })
/** Its result is the state: the labels of the messages that the instance has handled. */
export const asked = defineJob<SagaMessage, string[]>({ name: 'asked', version: 1 })
export const chore = defineJob<SagaMessage>({ name: 'chore', version: 1 })
const formerChore = defineContract<SagaMessage>({ name: 'chore', version: 1 })
const payment = defineContract<SagaMessage>({ name: 'payment', version: 1 })

export const inquiry = defineContract<SagaMessage>({ name: 'inquiry', version: 1, receiver: 'appraiser' })
export const appraisalFor = (receiver: string) =>
  defineContract<SagaMessage>({ name: 'appraisal', version: 1, receiver })

const badCommands = ['badCommand', 'slowBadCommand']

export const loanGroups = ['loan', 'desk', 'counter']

export function loanPartsOf(release: Release, environment: Environment, hasBroker: boolean) {
  const { loans, hasMovedDesk } = release
  if (loans === undefined) return { sagas: [], handlers: [], sends: [], groups: {} }
  const handle = ({ action, label }: SagaMessage) => {
    if (action === 'slowBadCommand' && isFirstRun(label, environment)) return postpone({ afterMs: 20_000 })
    environment.journal.loans.work.push(label)
    return ['badJob', ...badCommands].includes(action) ? reject({ code: 'DECLINED' }) : undefined
  }
  const groups: Record<string, GroupOptions<unknown>> = hasMovedDesk ? { counter: { movedFrom: 'desk' } } : {}
  return {
    sagas: loans === 'former' ? [] : [sagaOf(release, environment)],
    handlers: [loans === 'former' ? formerChore : chore, payment].map((contract) =>
      defineHandler({ contract, group: hasMovedDesk ? 'counter' : 'desk', handle }),
    ),
    sends: [...(release.lacksLoanStep ? [usedIn(release.service)] : []), ...(hasBroker ? [inquiry] : [])],
    groups,
  }
}

function isFirstRun(label: string, { spent }: Environment): boolean {
  return spent.size < spent.add(label).size
}

function sagaOf({ service, loans, lacksLoanStep }: Release, environment: Environment) {
  const { journal, world, gate } = environment
  const record = async (
    message: SagaMessage,
    [instance = message.label]: string[],
    { transaction }: LateContext,
  ): Promise<number> => {
    const step = journal.step()
    journal.loans.steps.push({ ...message, step, instance })
    await world.writeRow(service, transaction, step)
    return step
  }
  const undo = (message: SagaMessage) => ({ ...message, action: 'undo', label: `${message.label} undo` })
  const onFailure = async ({ message }: { message: SagaMessage }, state: string[], saga: LateContext) => {
    await gate.pass('long', saga.signal)
    await record({ ...message, action: 'failed' }, state, saga)
    await saga.send(payment, undo(message))
    return state
  }
  const onEnd = async (end: JobEnd<SagaMessage, unknown>, state: string[], saga: LateContext) => {
    const message = end.message as SagaMessage
    await record({ ...message, action: end.state }, state, saga)
    if (end.state === 'failed') await saga.send(payment, undo(message), { orderingKey: 'account' })
    return state
  }
  const note = async (message: SagaMessage, state: string[], saga: LateContext) => {
    const step = await record(message, state, saga)
    const { action } = message
    const label = `${message.label} work`
    if (badCommands.includes(action)) await saga.send(payment, { ...message, label }, { headers: { label } })
    if (action === 'inquire') await saga.send(inquiry, message)
    if (['job', 'slowJob', 'badJob'].includes(action)) {
      const options = {
        headers: { label },
        ...(action === 'slowJob' && { afterMs: 20_000 }),
        ...(action === 'badJob' && { orderingKey: 'account' }),
      }
      const { id } = await saga.send(chore, { ...message, label }, options)
      journal.loans.jobs.push({ ...message, label, service, id, step })
    }
    return [...state, message.label]
  }
  const key = (message: SagaMessage) => message.key
  return defineSaga({
    state: defineContract<string[]>({ name: 'loan', version: 1 }),
    timeouts: {
      expire: (state, saga) =>
        note({ key: saga.key, action: 'timeout', label: `${saga.key} timeout` }, state, saga),
    },
    steps: ({ start, on, onJob }) =>
      [
        start(lentTo(service), {
          key,
          restart: loans === 'restart',
          handle(message, saga) {
            if (message.action === 'expire') saga.setTimeout('expire', { afterMs: 1000 })
            if (saga.headers['isSlow'] && isFirstRun(message.label, environment))
              return postpone({ afterMs: 5000 })
            return note(message, [], saga)
          },
        }),
        on(usedIn(service), {
          key,
          instance: 'current',
          ignoreMissing: true,
          handle(message, state, saga) {
            const { action, label } = message
            if (action === 'reject') return reject({ code: 'DECLINED' })
            if (action === 'end') saga.complete()
            if (action !== 'linger' || !isFirstRun(label, environment)) return note(message, state, saga)
            return postpone({ afterMs: 20_000 })
          },
        }),
        on(appraisalFor(service), { key, instance: 'asking', handle: note, late: note }),
        on(asked, { key, instance: 'current', handle: note, result: (state) => state }),
        on(failureOf(payment), { key: ({ message }) => message.key, handle: onFailure, late: onFailure }),
        onJob(chore, { handle: onEnd, late: onEnd }),
      ].filter(({ contract }) => !lacksLoanStep || contract.name !== 'used'),
  })
}
