/* What an operator does to a service, and what the operations API tells them. */
import type { BusStorage } from '@litebus/bus'
import { isLiteBusError, silentLogger } from '@litebus/core'
import { createOperations, type Action } from '@litebus/operations'
import { erase } from './erasure.ts'
import type { OperatorAction } from './history.ts'
import { permanentCodes, rawRollbackCode, type Journal } from './journal.ts'
import { timerTenant, wholeOf } from './partitions.ts'
import type { Release } from './releases.ts'
import type { World } from './worlds.ts'
import { failedJob } from './jobs.ts'
import { decryption } from './encryption.ts'
import { loanGroups } from './loans/saga.ts'
import { sagaGroups } from './sagas.ts'
import { tripGroup } from './trips/handlers.ts'
import { errandGroup } from './workers/errands.ts'
import { rerunsOf } from '../operations/one-action.ts'

/** Their dead letters stay. */
export const unattendedGroups: readonly (string | undefined)[] = [...loanGroups, errandGroup]
const by = { actor: 'on-call', reason: 'history' }
const states = ['awaiting', 'leased', 'retryScheduled', 'parked'] as const

export function createOperator(
  service: string,
  given: BusStorage<unknown>,
  journal: Journal,
  { clock, isPartitioned }: World,
) {
  const storage = wholeOf(given)
  const options = {
    storage: given,
    clock,
    logger: silentLogger,
    encryption: decryption,
    principal: 'on-call',
    credentials: { application: ['app'] },
  }
  const operations = createOperations(options)
  const unfinished = async () =>
    (await storage.inbox.query({ states, limit: 1000 })).records.filter(
      ({ message }) => ![...sagaGroups, tripGroup, ...unattendedGroups].includes(message.group),
    )
  /** Returns the count, or undefined if the object has gone meanwhile or a frozen transaction holds it. */
  const attempt = (action: Action): Promise<number | undefined> =>
    operations.act(action, by).then(
      ({ count }) => count,
      (error: unknown) => {
        if (isLiteBusError(error, 'INVALID_OPERATION') || /lock|55P03/u.test(String(error))) return undefined
        throw error
      },
    )

  const changeMessage = async (
    action: 'cancel' | 'skip' | 'purge' | 'correct',
    index: number,
  ): Promise<void> => {
    const records = (await unfinished()).filter(
      ({ message, state }) =>
        !['timer', 'tick', failedJob.name].includes(message.contractName) &&
        (action !== 'skip' || state === 'parked'),
    )
    const record = records[index % records.length]
    if (record === undefined) return
    const { id, originalId = id, headers } = record.message
    if (action === 'cancel' && record.state === 'leased') journal.isCalm = false
    if (await attempt(action === 'correct' ? { action, id, body: '"corrected"' } : { action, ids: [id] }))
      journal.actions.push({
        ...journal.begin(),
        action,
        id,
        messageId: originalId,
        label: String(headers?.['label']),
      })
  }
  const changeTimer = async (
    action: 'moveTimer' | 'cancelTimer',
    key: string,
    label: string,
  ): Promise<void> => {
    const timer = { contract: 'timer', key, ...(isPartitioned && { tenant: timerTenant }) }
    const start = journal.step()
    if (action === 'moveTimer') await attempt({ action, ...timer, to: new Date(clock.now() + 4000) })
    else if (await attempt({ action, ...timer }))
      journal.calls.push({
        ...timer,
        start,
        end: journal.step(),
        endMs: clock.monotonic(),
        label,
        method: 'cancel',
        service,
        receivers: [service],
        scope: undefined,
        answer: 'cancelled',
      })
  }

  return {
    operations,
    reruns: rerunsOf(options),
    attempt,

    /** `orphan` is a handler that was rolled back. */
    async act(
      action: OperatorAction,
      index: number,
      label: string,
      orphan?: Release['handlers'][number],
    ): Promise<void> {
      if (action === 'runNow') {
        await attempt(index % 2 ? { action, why: 'delayed' } : { action, state: 'retryScheduled' })
        journal.dueMs.forEach((_, delayed) => journal.dueMs.set(delayed, 0))
        for (const run of journal.runs) delete run.againMs
        for (const run of journal.workers.errands) run.isHurried = true
      } else if (action === 'moveTimer' || action === 'cancelTimer')
        await changeTimer(action, index % 2 ? 'k2' : 'k1', label)
      else if (action === 'erase') await erase(operations, storage, journal, index)
      else if (action === 'replay') await operations.replay({ ...by, toAll: true, idleTimeoutMs: 2000 })
      else if (action === 'runSchedule') {
        // On a whole second, its message would have the label of a tick.
        if (clock.now() % 1000 > 0) await attempt({ action, name: 'tick', again: true })
      } else if (action !== 'unsubscribe') await changeMessage(action, index)
      else if (orphan) {
        const { subscriber, group } = orphan
        if ((await attempt({ action, contract: subscriber.contract, group })) === undefined) return
        subscriber.since = Infinity
        journal.isCalm = false
      }
    },

    /** Requeues the dead letters that can succeed, and purges the others. */
    async redrive(): Promise<void> {
      for (const store of [storage.inbox, storage.outbox])
        for (const { message, failures } of (await store.query({ states: ['parked'], limit: 1000 }))
          .records) {
          if (unattendedGroups.includes(message.group)) continue
          const code = failures.at(-1)?.code ?? ''
          const isCancelled = code === 'CANCELLED_BY_OPERATOR'
          if (!isCancelled)
            journal.deadLetters.push({
              label: message.headers?.['label'] ?? message.contractName,
              code,
              attempt: failures.at(-1)?.attempt ?? 0,
            })
          // A redrive makes a delayed message due.
          journal.dueMs.set(message.headers?.['label'] ?? '', 0)
          for (const action of journal.actions)
            if (action.id === message.id) action.end = Math.min(action.end, journal.step())
          const { id, originalId: messageId = id, headers } = message
          if (permanentCodes.includes(code))
            journal.actions.push({
              ...journal.begin(),
              action: 'purge',
              id,
              messageId,
              label: String(headers?.['label']),
            })
          await store[
            isCancelled || code === 'SCRIPTED' || (journal.hasRawRollback && code === rawRollbackCode)
              ? 'requeue'
              : 'purge'
          ]({
            ids: [id],
          })
        }
    },

    async togglePause(group: string): Promise<void> {
      const open = journal.pauses.find(
        (one) => one.service === service && one.group === group && one.untilMs === Infinity,
      )
      if (open) open.untilMs = clock.monotonic()
      else journal.pauses.push({ service, group, fromMs: clock.monotonic(), untilMs: Infinity })
      await storage.setDesiredState(group, open ? 'running' : 'paused')
    },

    /** Records the explanations together with the facts. Nothing may run meanwhile. */
    async inspect(running: readonly Release[]): Promise<void> {
      const ids = (await unfinished()).map(({ message }) => message.id)
      const { items } = await operations.messages({ ids, limit: 1000 })
      for (const { key, dueAt } of (await operations.timers()).items)
        journal.pendingTimers.push({
          service,
          key,
          step: journal.step(),
          dueMs: Number(dueAt) - clock.now() + clock.monotonic(),
        })
      const { records: ofSaga } = await storage.inbox.query({
        states: ['awaiting', 'retryScheduled'],
        groups: ['flow'],
        limit: 1000,
      })
      const { records: deadSteps } = await storage.inbox.query({
        states: ['parked'],
        groups: ['flow'],
        limit: 1,
      })
      /** A step has failed or, after a rollback, the messages of a saga wait for the release that wrote its state. */
      const isTrueOfSaga = (text: string): boolean =>
        (text.includes('saga flow have a dead letter') && deadSteps.length > 0) ||
        (/waits for (?:another release|the older message)/u.test(text) &&
          ofSaga.some(
            ({ message }) => text.includes(message.id) && clock.now() - Number(message.createdAt) > 60_000,
          ))
      journal.inspections.push({
        step: journal.step(),
        paused: journal.pauses
          .filter((one) => one.service === service && one.untilMs === Infinity)
          .map(({ group }) => group),
        handled: running
          .flatMap(({ handlers }) =>
            handlers.map(({ group, subscriber }) => `${group}/${subscriber.contract}`),
          )
          .concat(`default/${failedJob.name}`),
        // The history does not delete the queue of a service that has removed its last event handler.
        findings: (await operations.doctor())
          .map(({ problem }) => problem)
          .filter((text) => !text.startsWith('No instance reads') && !isTrueOfSaga(text))
          // Each deployment changes the steps of this workflow, so that warning is true.
          .filter((text) => !text.startsWith('The workflow trip has changed'))
          // The rule `stuckSagas` judges the saga `loan`, whose messages rightly stall in a key outage.
          .filter((text) => !/saga loan|group loan.*(?:encryption key lost|same ordering key)/u.test(text)),
        rows: items.map(
          ({ message: { id, group, contractName, state, dueAt, tenantId, orderingKey = id }, reason }) => ({
            id,
            group,
            contract: contractName.replace(/-.*/u, ''),
            state,
            lane: [group, tenantId, orderingKey].join(),
            isDue: Number(dueAt ?? 0) <= clock.now(),
            reason: reason?.code,
          }),
        ),
      })
    },
  }
}
