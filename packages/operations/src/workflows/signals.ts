import { ArgumentError, InvalidOperationError, type MessageContract } from '@litebus/core'
import type { NewSignal, WorkStore } from '@litebus/core/adapter'
import { liteBusNamespace, uuidV5, isEncrypted, cancelledByOperator } from '@litebus/core/internal'
import { isUnfinished, readJobs } from '@litebus/processing/internal'
import { readRequest } from '../arguments.ts'
import { checkPayload } from '../correction.ts'
import { note, noteOn, noteOnCount, noteOnSteps, type Note, noteOnCodes } from '../notes/note.ts'
import type { Context, StoreContext } from '../options.ts'
import { inEachStore } from '../partitions/each-store.ts'
import { requireScope } from '../rerun-scope.ts'
import { noteOnUnselected, select } from '../selection/select-messages.ts'
import type { MessageSelection } from '../service-types.ts'
import { subjectOf } from '../subject.ts'
import { unmatchedOf } from '../actions/unmatched-ids.ts'
import { onSelected, type Draft, type Terms } from '../actions/draft.ts'
import { optionIn } from '../notes/words.ts'

/** Each costs a few statements. */
const maxJobs = 10_000
const maxBodyBytes = 1_048_576
/** The least that any bus allows. */
const limits = { count: 1000, bytes: 16 * maxBodyBytes }

/** A signal for a workflow that waits for it. */
export interface SignalRequest {
  /** The id of the job. */
  readonly id: string
  /** The name of the signal's contract. */
  readonly signal: string
  /** Its version. @defaultValue the latest in `contracts`; required without one */
  readonly version?: number | undefined
  /** Its serialized payload, of up to 1 MiB. A preview without it only finds the workflows. */
  readonly body?: Uint8Array | string | undefined
  /** The step that must still be waiting, such as that of a preview. @defaultValue any */
  readonly step?: string
  /** Also sends it to a dead letter, which keeps it for its redrive. No step has to wait for it then. @defaultValue false */
  readonly keepIfFailed?: boolean | undefined
}

/** The same signal for each selected workflow that waits for it. As in `messages`, `step` is their current step. */
export interface SignalSelection extends MessageSelection, Omit<SignalRequest, 'id' | 'step'> {}

/** A job that can take the signal. */
interface Target {
  readonly job: Pick<NewSignal, 'jobId' | 'jobName' | 'tenantId'>
  readonly isEncrypted: boolean
  readonly isDead: boolean
  readonly wait: { readonly name: string; readonly startedAt: number | undefined }
  readonly work: WorkStore
}

/** Why a job cannot. */
type Omission = 'notWaiting' | 'deadLettersWait' | 'refuseSignals'

interface Targets {
  readonly targets: readonly Target[]
  readonly omitted: readonly Note[]
}

/** Drafts signals. Each is stored in its own transaction, and audited without its payload. A repeat for the same wait has no effect. */
export async function draftSignal(
  context: Context,
  given: SignalRequest | SignalSelection,
  terms: Terms,
): Promise<Draft> {
  const request = 'id' in given ? readRequest('signal', given) : readRequest('signals', given)
  const { signal: name, keepIfFailed } = request
  const { targets, omitted } = await ('id' in request
    ? onlyTarget(context, request)
    : selectedTargets(context, request, terms.storedBy))
  const known = context.contracts.filter((one) => one.name === name)
  const { text, notes } =
    terms.isPreview && request.body === undefined
      ? { text: '', notes: [] }
      : await encode(context, request, known)
  const keyOf = async (target: Target) => {
    const key = await context.cipher.keyFor(target.job.tenantId)
    if (key !== undefined || !target.isEncrypted) return key
    throw new InvalidOperationError(
      `expected a current encryption key, since the job is encrypted, found none: give this tool the encryption of the service${optionIn(context.words, 'encryption')}`,
    )
  }
  for (const target of targets) await keyOf(target)
  const [step = '', other] = new Set(targets.map(({ wait }) => wait.name))
  const waits = targets.flatMap(({ isDead, wait }) => (isDead ? [] : wait))
  const dead = targets.flatMap(({ isDead, job }) =>
    isDead ? { id: job.jobId, contractName: job.jobName } : [],
  )
  return {
    effects: onSelected('signalled', targets.length),
    omitted,
    notes: [
      ...noteOnSteps('stepsReceive', waits, { signal: name }),
      ...noteOn('deadLettersKeep', dead, { signal: name }),
      ...notes,
    ],
    details: {
      step: other === undefined ? step : '',
      ...unmatchedOf(
        'id' in request ? [] : request.ids,
        targets.map(({ job }) => job.jobId),
      ),
    },
    async perform({ approval, signal, report, readDone }) {
      // A workflow may wait for the same signal again by now.
      const done = await readDone()
      let [count, full] = [0, 0]
      for (const target of targets.filter(({ job }) => !done.has(job.jobId))) {
        if (count >= terms.left) break
        signal?.throwIfAborted()
        const { job, wait, work } = target
        const id = uuidV5(liteBusNamespace, JSON.stringify(['operator', wait.name || name, wait.startedAt]))
        const value = (await keyOf(target))?.encrypt('step', text) ?? text
        const subject = subjectOf('id' in request ? { signal: name, step: wait.name } : request)
        const outcome = await work.signal(
          { ...job, id, name, value, limits, keepIfFailed },
          { ...approval, subject },
        )
        if (outcome === 'full' && 'id' in request)
          throw new InvalidOperationError(
            'The job has too many signals to take another one: cancel it, and send a new one. Nothing was changed',
          )
        full += Number(outcome === 'full')
        report({ count: (count += Number(outcome === 'sent')) })
      }
      return { omitted: noteOnCount('tooManySignals', full) }
    },
  }
}

async function onlyTarget(context: Context, request: SignalRequest): Promise<Targets> {
  const found = await inEachStore(context, (one) => findWait(one, request))
  const targets = found.filter((one) => typeof one === 'object')
  if (targets.length === 1) return { targets, omitted: [] }
  const none = found.includes('refuseSignals')
    ? 'that it is cancelled, and refuses all signals until it is redriven'
    : found.includes('deadLettersWait')
      ? `a dead letter: to let it keep the signal for its redrive, ${context.words.choices.keepIfFailed}`
      : 'none: its steps show what it waits for'
  throw new InvalidOperationError(
    `expected one job ${request.id} that waits for the signal ${request.signal}, found ${targets.length > 1 ? 'several: select a partition' : none}`,
  )
}

async function selectedTargets(
  context: Context,
  request: SignalSelection,
  countedAt: Date,
): Promise<Targets> {
  const { signal, keepIfFailed } = request
  requireScope(request, 'a signal', 'the workflows that wait for it')
  const found = await inEachStore(context, async (store) => {
    const selected = await select(store, request, ({ createdAt }) => createdAt <= countedAt)
    const jobs = selected.batches.flat()
    if (jobs.length > maxJobs)
      throw new InvalidOperationError(
        `expected at most ${String(maxJobs)} messages for a signal, found ${String(jobs.length)}: select a step or a shorter period`,
      )
    const results: (Target | Omission)[] = []
    for (const id of jobs) {
      const target = await findWait(store, { id, signal, keepIfFailed })
      // A row that has moved or was rerun leads to another, which the selection may not have.
      results.push(typeof target === 'string' || target.job.jobId === id ? target : 'notWaiting')
    }
    return { ...selected, results }
  })
  const results = found.flatMap((one) => one.results)
  const omissions = results.filter((one) => typeof one === 'string')
  return {
    targets: results.filter((one) => typeof one === 'object'),
    omitted: [...noteOnCodes(omissions, { signal }), ...noteOnUnselected(found)],
  }
}

async function findWait(
  { storage: { inbox }, work }: StoreContext,
  { id, signal, step, keepIfFailed }: Omit<SignalRequest, 'body'>,
): Promise<Target | Omission> {
  const [job] = (await readJobs(inbox.jobs, [id.toLowerCase()])).values()
  const isDead = job?.state === 'parked'
  if (isDead && job.failure?.code === cancelledByOperator.code) return 'refuseSignals'
  if (isDead && keepIfFailed !== true) return 'deadLettersWait'
  if (job === undefined || !(isDead || isUnfinished(job))) return 'notWaiting'
  const wait =
    (await inbox.steps.read(job.id)).find(
      ({ name, endedAt, signals }) =>
        endedAt === undefined && name === (step ?? name) && signals?.includes(signal),
    ) ?? (isDead && !step ? { name: '', startedAt: job.failure?.at.getTime() } : undefined)
  const message = wait && (await inbox.get(job.id))?.message
  if (wait === undefined || message === undefined) return 'notWaiting'
  return {
    job: { jobId: message.id, jobName: message.contractName, tenantId: message.tenantId },
    isEncrypted: isEncrypted(message.body),
    isDead,
    wait: { name: wait.name, startedAt: wait.startedAt },
    work,
  }
}

/** The value of a signal, as a workflow reads it. */
async function encode(
  { words }: Context,
  request: Omit<SignalRequest, 'id'>,
  known: readonly MessageContract<unknown>[],
): Promise<{ readonly text: string; readonly notes: readonly Note[] }> {
  const { signal: name, version = Math.max(0, ...known.map((one) => one.version)) } = request
  if (version === 0)
    throw new ArgumentError(
      `expected the version of ${name}, found none: name it${optionIn(words, 'signalVersion')}, or give this tool its contract${optionIn(words, 'contracts')}`,
    )
  const body: unknown = typeof request.body === 'string' ? Buffer.from(request.body) : request.body
  if (!(body instanceof Uint8Array) || body.byteLength > maxBodyBytes)
    throw new ArgumentError(
      `expected body to be text or bytes, at most ${String(maxBodyBytes)} bytes long, found something else`,
    )
  const { body: checked, notes } = await checkPayload(known, { name, version }, body)
  return {
    text: JSON.stringify({ name, version, body: Buffer.from(checked).toString('base64') }),
    notes: [...notes, ...(known.length > 0 ? [] : [note('signalUnchecked', { signal: name })])],
  }
}
