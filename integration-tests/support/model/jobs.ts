/* What a service with `jobs` does: it returns results, waits for and cancels jobs, and reacts to their failures. */
import { jobOf } from '@litebus/bus'
import { defineJob, defineTransactionalHandler, failureOf } from '@litebus/core'
import type { Environment, Host } from './environment.ts'
import type { Journal, SentJob } from './journal.ts'
import type { Release } from './releases.ts'

/** Its result is the step at which the run started. */
export const job = defineJob<string, number | undefined>({ name: 'job', version: 1 })
export const failedJob = failureOf(job)

export function hasJobs({ jobs, handlers }: Release): boolean {
  return (
    jobs === true &&
    !handlers.some(({ subscriber }) => subscriber.contract === 'job' && subscriber.kind === 'batch')
  )
}

export function reactionsOf(release: Release, { journal, world }: Environment) {
  const reaction = defineTransactionalHandler({
    contract: failedJob,
    async handle(_, { transaction, headers }) {
      const step = journal.step()
      journal.reactions.push({ step, label: String(headers['label']) })
      await world.writeRow(release.service, transaction, step)
    },
  })
  return hasJobs(release) ? [reaction] : []
}

/** Acts on one of the latest jobs. A wait continues in the background. */
export async function useJob(
  instance: Host,
  action: 'wait' | 'cancel',
  index: number,
  journal: Journal,
): Promise<void> {
  const latest = journal.jobs.filter(({ service }) => service === instance.release.service).slice(-3)
  const sent = latest[index % latest.length]
  if (sent === undefined) return
  const { id, label } = sent
  const handle = jobOf(instance.bus, job, id)
  if (action === 'wait') {
    const start = journal.step()
    handle
      .wait({ timeoutMs: 30_000 })
      .then((outcome) => sent.answers.push({ ...outcome, start }), instance.report.bind(instance))
    return
  }
  if ((await handle.status()).state === 'running') journal.isCalm = false
  let answer: string | undefined
  try {
    answer = await handle.cancel()
    if (answer === 'cancelled') sent.cancelledAt ??= journal.step()
  } finally {
    // For the other rules, the message is gone.
    if (answer === undefined || answer === 'cancelled')
      journal.actions.push({ ...journal.begin(), action: 'purge', id, messageId: id, label })
  }
}

/** Records the state of each job after all work has finished. */
export async function readFinalStates(instances: readonly Host[], journal: Journal): Promise<void> {
  const read = async (sent: SentJob): Promise<void> => {
    const { bus } = instances.find(({ release }) => release.service === sent.service) as Host
    sent.answers.push({ ...(await jobOf(bus, job, sent.id).status()), start: Infinity })
  }
  await Promise.all(journal.jobs.map(read))
}
