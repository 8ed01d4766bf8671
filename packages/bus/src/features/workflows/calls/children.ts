import { isLiteBusError, type MessageContract } from '@litebus/core'
import { optionFaults, type StepRecord } from '@litebus/core/adapter'
import { abortCodes } from '@litebus/core/internal'
import { type ChildEnds, keepsWorkflowWaiting } from '@litebus/processing/internal'
import { fieldsOfIdentity } from '../../../errors/error-identity.ts'
import { stayMs } from '../../local-jobs.ts'
import { isAborted, rejectionOf, type Call, type StepOutcome } from '../engine/call.ts'
import { ChildBatch } from './child-batch.ts'
import { hasResult, resultOf, withAccepted, withoutAccepted } from '../log/child-results.ts'
import { formerChildren } from '../scope/reruns.ts'
import { unchosenCancellationCode } from '../scope/cancellations.ts'
import { invalidStep, RunEnd } from '../engine/run-end.ts'
import type { RunScope } from '../scope/run-scope.ts'
import type { ChildrenCall, StepRules } from './step-rules.ts'
import { causesOf } from '../definition/step-error.ts'
import type { NewStep } from '../log/step-log.ts'
import type { ChildOutcome } from '../definition/types.ts'

const maxChildren = 10_000
const childrenPerRead = 250
/**
 * The time after which a waiting parent reads the state of its children, if nothing has woken it earlier.
 *
 * - `watched`: the store will wake the parent when the children end. The parent's own check is needed only if
 *   the row of a child was deleted while database triggers were disabled, since that wakes nobody.
 * - `missed`: some child could not be set up to wake the parent, for example because it has just ended, while the last one still runs.
 */
const checkMs = { watched: 86_400_000, missed: 500 }
const childShape = {
  priority: 'any?',
  limitKey: 'any?',
  afterMs: 'any?',
  at: 'any?',
  headers: 'any?',
  correlationId: 'any?',
} as const

/** One call of `run` or `runAll`. */
interface Parent<TTransaction> {
  readonly scope: RunScope<TTransaction>
  readonly rules: StepRules<TTransaction>
  readonly call: Call
}

/** Implements `runAll`. */
export async function runChildren<TTransaction>(
  parent: Parent<TTransaction>,
  step: NewStep,
  given: ChildrenCall,
): Promise<StepOutcome<unknown>> {
  const { record, outcomes } = await awaitChildren(parent, step, given, { throws: false })
  return { position: record.position, value: outcomes }
}

/** Implements `run`, which throws unless its child has succeeded. */
export async function runChild<TTransaction>(
  parent: Parent<TTransaction>,
  step: NewStep,
  given: ChildrenCall,
): Promise<StepOutcome<unknown>> {
  const {
    record,
    family,
    outcomes: [outcome],
  } = await awaitChildren(parent, step, given, { throws: true })
  const returned = { position: record.position, value: outcome }
  if (outcome === undefined || outcome.state === 'succeeded') return returned
  if (family.isThrown !== true) {
    // Release 1.7 has stored this end, and returned the outcome. A job that has made a call since then has lost `hasFailures`,
    // and keeps its path. For any other job, the throw is stored first, because its next call removes that flag too.
    // A resumable handler has kept the flag, so there a later step shows that the job went on.
    const hasLaterStep = parent.scope.log.namesOf(({ position }) => position > record.position).length > 0
    if (record.hasFailures !== true || (record.writer !== 'workflow' && hasLaterStep)) return returned
    if (!parent.rules.stopAt)
      await parent.scope.log.save({ ...record, value: JSON.stringify({ ...family, isThrown: true }) })
  }
  const fields = errorFieldsOf(given.job.name, outcome)
  const [end] = family.ends
  const stored = end != null && 'errorIdentity' in end ? end.errorIdentity : undefined
  // An abort inside the child is no abort of this call.
  const identity =
    stored === undefined || fields.code === 'CHILD_FAILED'
      ? undefined
      : fieldsOfIdentity(stored, parent.scope.errors.classes)
  return parent.rules.failChild({ ...record, failureCode: fields.code }, { ...fields, ...identity })
}

/** The members of the `StepError` for a child that has not succeeded. */
function errorFieldsOf(
  job: string,
  outcome: Exclude<ChildOutcome<unknown>, { state: 'succeeded' }>,
): { readonly code: string; readonly name: string; readonly message: string; readonly childId: string } {
  const fields = (code: string, end: string) => ({
    name: 'ChildError',
    code,
    message: `the child job ${outcome.id} (${job}) ${end}`,
    childId: outcome.id,
  })
  if (outcome.state === 'cancelled')
    return fields('CHILD_CANCELLED', 'was cancelled, or has exceeded its timeoutMs')
  if (outcome.state !== 'failed') return fields('CHILD_RESULT_MISSING', 'or its result has been deleted')
  const { code, text = code } = outcome.failure
  // The code of an abort would say that the parent's own call was aborted.
  const isAbort = code === abortCodes.bySignal || code === abortCodes.byCancellation
  return fields(isAbort ? 'CHILD_FAILED' : code, `has failed: ${text}`)
}

/** Sends the child jobs of a step, unless an earlier run has sent them, and waits until all have ended. */
async function awaitChildren<TTransaction>(
  parent: Parent<TTransaction>,
  step: NewStep,
  given: ChildrenCall,
  { throws }: { readonly throws: boolean },
): Promise<{
  readonly record: StepRecord
  readonly family: ChildEnds
  readonly outcomes: ChildOutcome<unknown>[]
}> {
  const { scope, rules, call } = parent
  const { log, clock, obstacles } = scope
  const { job } = given
  const stored = log.find(step.name)
  let record = stored ?? (await sendChildren(parent, step, given))
  const { children: ids = [] } = record
  const family = JSON.parse(String(record.value)) as ChildEnds
  const { contract, ends } = family
  if (contract !== job.name)
    throw obstacles.holdRedefined(step.name, `the job ${contract}`, `the job ${job.name}`)
  if (rules.onOtherCount && Array.isArray(given.messages) && given.messages.length !== ids.length)
    rules.onOtherCount(step.name)
  if (rules.stopAt && record.endedAt === undefined) await rules.stopAt(call)
  let areCancelled = false
  if (stored === undefined && record.endedAt === undefined && !(await stayFor(parent, job.name, record)))
    areCancelled = await awaitChange(parent, record, ids)
  while (record.endedAt === undefined) {
    const { unfinished, happenedAt } = await obstacles.reach(readEnds(scope, job, record, ends))
    if (unfinished.length > 0) {
      const value = JSON.stringify(family)
      // Redriven children get a new deadline, because the former deadline would cancel them at once.
      const { timeoutMs } = record.hasFailures === true ? rules.planChildren(step.name, given, undefined) : {}
      const dueAt = timeoutMs === undefined ? record.dueAt : clock.now() + timeoutMs
      if (value !== record.value) record = await log.save({ ...record, value, dueAt, hasFailures: false })
      if (areCancelled) await awaitCleanup(parent, unfinished)
      else areCancelled = await awaitChange(parent, record, unfinished)
    } else {
      // All children have ended. Other calls of the workflow may be ready too, and the function has to get the
      // outcomes in the order in which they happened. So `waitFor` delays this step while another call has an earlier
      // `happenedAt`, for example a `receive` whose signal was sent before the last of these children ended.
      //
      // This wait is skipped if `hasFailures` is set. The step has then ended once before, and is only reading its
      // failed children again after a redrive, so it keeps its former place in the order of outcomes.
      if (record.hasFailures !== true) {
        await scope.job.checkCancellation()
        await call.waitFor({ dueAt: 0, happenedAt, onAbort: 'ignore' })
        if (
          isAborted(call) &&
          ends.every((end) => end != null && 'state' in end && end.state === 'cancelled')
        )
          await rejectionOf(call)
      }
      for (const [index, end] of ends.entries()) ends[index] = await withAccepted(job, end)
      const hasFailures = !ends.every(hasResult)
      if (throws && hasFailures) family.isThrown = true
      record = await log.save({ ...record, value: JSON.stringify(family), endedAt: clock.now(), hasFailures })
    }
  }
  return { record, family, outcomes: await outcomesOf(scope, job, ids, ends) }
}

/**
 * Sends the children, and stores the step's record with their ids. Both happen in one transaction, so that a
 * cancellation of the parent finds every child in that record.
 */
async function sendChildren<TTransaction>(
  parent: Parent<TTransaction>,
  step: NewStep,
  given: ChildrenCall,
): Promise<StepRecord> {
  const { scope, rules } = parent
  const { log, context } = scope
  const { job, messages } = given
  scope.children.expectJob(job)
  const count = Array.isArray(messages) ? messages.length : undefined
  if (count === undefined || count > maxChildren)
    throw invalidStep(
      `step "${step.name}": expected a list of at most ${String(maxChildren)} messages, found ${String(count ?? typeof messages)}; use one step for each part`,
    )
  const reading = formerChildren(scope, step, job.name)
  const former = reading && (await reading)
  const { sender, sendKeys, timeoutMs, options } = rules.planChildren(
    step.name,
    given,
    former ? undefined : (log.repeated.get(step.name)?.rerunId ?? context.rerunId),
  )
  const faults = [...optionFaults('', options, { shape: childShape })]
  if ('orderingKey' in (Object(options) as object))
    faults.push(
      'a child has no ordering key, since it could wait behind its parent; await one child after another',
    )
  if (faults.length > 0) throw invalidStep(`step "${step.name}": ${faults.join('; ')}`)
  const entries = sendKeys.map((sendKey, index) => ({
    message: messages[index],
    ...(sendKey !== undefined && { options: { sendKey } }),
  }))
  const batch = new ChildBatch(entries)
  const send = async (transaction: TTransaction): Promise<NewStep> => {
    const receipts = await scope
      .enter('children', scope.contextOf(sender, transaction), ({ sendBatch }) =>
        sendBatch<unknown>(job, batch.entries, options),
      )
      .catch((error: unknown) => {
        throw isOversized(error)
          ? RunEnd.rejected('STEP_VALUE_INVALID', `a child of the step "${step.name}": ${error.message}`)
          : error
      })
    if (former) return former(receipts.map(({ id }) => id))
    const children = batch.childrenOf(receipts)
    const family: ChildEnds = { contract: job.name, ends: children.map(() => null) }
    return {
      ...step,
      dueAt: timeoutMs === undefined ? timeoutMs : step.startedAt + timeoutMs,
      endedAt: count === 0 ? step.startedAt : undefined,
      children,
      value: JSON.stringify(family),
      ...(parent.call.mustFinish === true && { mustFinish: true }),
    }
  }
  for (;;) {
    try {
      return await log.saveAfter(send, { sendsChildren: true })
    } catch (error) {
      if (batch.repeated.length === 0) throw error
      // The transaction was rolled back because some children exist already. Their states are read here, and
      // not inside the transaction, because the read needs a connection of its own, and the pool may have only
      // one.
      batch.replaceCancelled(await scope.obstacles.reach(scope.children.read(batch.repeated)))
    }
  }
}

/** Whether a payload was refused as too large or too deeply nested, which a retry would not change. */
function isOversized(error: unknown): error is Error {
  return isLiteBusError(error) && causesOf(error).some((one) => (one as Partial<Error>).name === 'RangeError')
}

/**
 * Keeps the run for a moment while this process runs its new children, which saves a release, a lease and a replay. Returns whether
 * they have all ended meanwhile.
 */
async function stayFor<TTransaction>(
  { scope, call }: Parent<TTransaction>,
  contractName: string,
  { children = [], dueAt: deadline = Infinity }: StepRecord,
): Promise<boolean> {
  const dueAt = scope.clock.now() + stayMs.longest
  const slot = deadline > dueAt && !isAborted(call) ? scope.worker.attempts.spareSlot() : undefined
  let haveEnded = false
  const stay =
    slot && scope.children.awaitEnds(contractName, children, slot)?.then((answer) => (haveEnded = answer))
  if (stay !== undefined) await call.waitFor({ dueAt, stay, polls: true, onAbort: 'poll' })
  return haveEnded
}

/**
 * Waits until it is time to check the children again, for example after a wake-up. If the step's deadline passes or
 * the call is aborted first, cancels the children. Returns whether it has cancelled them.
 */
async function awaitChange<TTransaction>(
  parent: Parent<TTransaction>,
  { name, dueAt: deadline = Infinity }: StepRecord,
  unfinished: readonly string[],
): Promise<boolean> {
  const { scope, call } = parent
  const { clock, job, telemetry } = scope
  const dueAt = Math.min(deadline, await watch(scope, unfinished))
  let isDue = false
  while (!isDue && !isAborted(call)) {
    isDue = await call.waitFor({ dueAt, polls: true, onAbort: 'poll' })
    if (!isDue && !isAborted(call) && (await mayHaveEnded(scope, unfinished))) return false
  }
  if (!isAborted(call)) {
    if (dueAt !== deadline) return false
    if (await job.holdsTimeout(deadline)) {
      await call.waitFor({ dueAt: clock.now() + checkMs.missed, onAbort: 'poll' })
      return false
    }
    telemetry.timedOut(name)
  }
  await job.cancelChildren(name, { waits: isAborted(call) })
  return true
}

/**
 * Waits for children that were cancelled, but are still cleaning up or finishing their attempt. The deadline
 * of the step no longer applies.
 */
async function awaitCleanup<TTransaction>(
  parent: Parent<TTransaction>,
  unfinished: readonly string[],
): Promise<void> {
  const dueAt = await watch(parent.scope, unfinished)
  while (!(await parent.call.waitFor({ dueAt, polls: true, onAbort: 'ignore' })))
    if (await mayHaveEnded(parent.scope, unfinished)) return
}

/**
 * Asks the store to wake the parent when one of these children ends. Returns the time at which the parent has
 * to check the children itself.
 */
async function watch<TTransaction>(
  scope: RunScope<TTransaction>,
  children: readonly string[],
): Promise<number> {
  const { job, clock } = scope
  const areWatched = await job.watchChildren(children)
  // A quick child can end before it is watched.
  if (!areWatched && (await mayHaveEnded(scope, children))) return clock.now()
  return clock.now() + (areWatched ? checkMs.watched : checkMs.missed)
}

/**
 * Reads only the last child, to estimate whether all children have ended. Children start in the order of the list, so
 * the last child tends to end last.
 */
async function mayHaveEnded<TTransaction>(
  { children, obstacles }: RunScope<TTransaction>,
  ids: readonly string[],
): Promise<boolean> {
  const [last] = (await obstacles.reach(children.read(ids.slice(-1)))).values()
  return last === undefined || !keepsWorkflowWaiting(last)
}

/**
 * Reads the children that have no result yet, and updates `ends`. Failed children are read again, since they
 * may have been redriven. Returns the ids of the unfinished children, and the time at which the latest child
 * ended.
 */
async function readEnds<TTransaction>(
  { children: jobs, log, job }: RunScope<TTransaction>,
  contract: MessageContract<unknown>,
  { name, hasFailures, children = [] }: StepRecord,
  ends: ChildEnds['ends'],
): Promise<{ readonly unfinished: readonly string[]; readonly happenedAt: number }> {
  // If an operator reruns the workflow from this step, even the children that already have a result are read again.
  // The operator may have rerun such a child separately, which gives that child a new result.
  const readsAll = hasFailures === true && log.repeated.has(name)
  const open = [...children.entries()].filter(([index]) => readsAll || !hasResult(ends[index]))
  const unfinished: string[] = []
  let [length, happenedAt] = [0, 0]
  while (open.length > 0) {
    const some = open.splice(0, childrenPerRead)
    const ids = some.map(([, id]) => id)
    const { bytes, endedAt } = await job.measureChildren(ids)
    happenedAt = Math.max(happenedAt, endedAt)
    // Checks the size limit before the results are loaded into memory. The limit applies to the decrypted
    // results, whereas `bytes` is their stored size. Encryption at most doubles the size of a large result, so
    // the decrypted results take at least `bytes / 2`.
    log.reserve(name, length + Math.floor(bytes / 2))
    const records = await jobs.read(ids)
    for (const [index, id] of some) {
      const record = records.get(id)
      if (hasResult(ends[index]) && record?.result === undefined) continue
      if (record === undefined) ends[index] ??= { state: 'unknown' }
      else if (keepsWorkflowWaiting(record)) {
        ends[index] = null
        unfinished.push(record.id)
      } else if (record.failure?.code === unchosenCancellationCode) ends[index] = { state: 'cancelled' }
      else if (record.result === undefined) {
        const errorIdentity = record.failure?.errorIdentity
        ends[index] = { ...(await jobs.statusOf(contract, record)), ...(errorIdentity && { errorIdentity }) }
      } else {
        const text = await job.decryptResult(record.result)
        const [former, version] = [ends[index], record.resultVersion]
        // Replace the child's entry in `ends` only if its result has changed. The old entry may hold the validated
        // result in its field `accepted`. A new entry would lose that field, and defaults that the `result` schema
        // has generated, such as a random id, would change.
        if (!hasResult(former) || former.text !== text || former.version !== version)
          ends[index] = { text, version }
        length += text.length
      }
    }
  }
  log.reserve(name, withoutAccepted(JSON.stringify(ends)).length)
  // `happenedAt` is the time at which the last child ended, according to the query `measureChildren`. The children can
  // also end between that query and `jobs.read`. If `happenedAt` is 0 for that reason, `Number.MAX_VALUE` stands in
  // for the unknown time. Waiting calls are resumed in the order of their `happenedAt`, so this step then continues
  // after every call with a known time.
  return { unfinished, happenedAt: happenedAt || Number.MAX_VALUE }
}

/** Decodes the outcomes of a step's children, all of which have ended. */
async function outcomesOf<TTransaction>(
  { obstacles, run }: RunScope<TTransaction>,
  contract: MessageContract<unknown>,
  ids: readonly string[],
  ends: ChildEnds['ends'],
): Promise<ChildOutcome<unknown>[]> {
  const outcomes: ChildOutcome<unknown>[] = []
  for (const [index, id] of ids.entries()) {
    const end = ends[index]
    if (hasResult(end)) {
      const { version = contract.version } = end
      if (version > contract.version) throw obstacles.needsVersion(contract.name, version)
      try {
        outcomes.push({ id, state: 'succeeded', result: await resultOf(contract, end) })
      } catch (error) {
        if (!isLiteBusError(error, 'PAYLOAD_INVALID')) throw error
        // The child has done its work, so only a parent that needs the result fails. It must not catch this and compensate.
        outcomes.push({
          id,
          state: 'succeeded',
          get result(): never {
            run.refuse(() => RunEnd.rejected('RESULT_INVALID', error.message))
            throw error
          },
        })
      }
    } else {
      const outcome = { id, ...end }
      Reflect.deleteProperty(outcome, 'errorIdentity')
      outcomes.push(outcome as ChildOutcome<unknown>)
    }
  }
  return outcomes
}
