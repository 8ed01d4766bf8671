/* What clients, a partner service and operators do with the saga `loan`. */
import { createBus, jobOf } from '@litebus/bus'
import { defineHandler, postpone, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import type { Instance } from '../application.ts'
import { decryption } from '../encryption.ts'
import type { Command, LoanAction } from '../history.ts'
import type { Service, System } from '../system.ts'
import { appraisalFor, asked, chore, inquiry, lentTo, usedIn } from './saga.ts'

/** Sends messages for one of two keys. An application row tells whether each has committed. */
export async function useLoan(
  { bus, release: { service, loans, lacksLoanStep } }: Instance,
  actions: readonly LoanAction[],
  index: number,
  { environment: { journal, world } }: System,
): Promise<void> {
  for (const action of actions) {
    const step = journal.step()
    const label = `${action} ${String(step)}`
    const message = { key: service + String(index % 2), action, label }
    const contract = action === 'ask' ? asked : (action === 'start' ? lentTo : usedIn)(service)
    await bus.transaction(async (transaction) => {
      await world.writeRow(service, transaction, step)
      // A slow start gives the messages behind it the chance to overtake.
      const options = {
        headers: { label, ...(lacksLoanStep && { isSlow: 'yes' }) },
        orderingKey: `client ${message.key}`,
      }
      const { id } = await bus.send(contract, message, options)
      journal.loans.messages.push({ ...message, service, id, step, restarts: loans === 'restart' })
    })
  }
}

/** Holds the compensating step of one instance, and lets the timeout of another become due. */
export async function blockCompensation(
  { bus, release }: Instance,
  label: string,
  system: System,
): Promise<void> {
  const { world, journal, gate } = system.environment
  const begin = (action: string): Promise<void> => {
    const key = `${label} ${action}`
    return system.complete(key, bus.send(lentTo(release.service), { key, action, label: key }))
  }
  gate.close()
  await begin('badCommand')
  await system.until(`${label} never reached its compensation`, () => gate.arrivals > 0)
  await begin('expire')
  await world.pass(10_000)
  journal.loans.bystanders.push({ label: `${label} expire timeout`, end: journal.step() })
  gate.open('brief', 'long')
}

/** Ends the latest delayed job that nobody has tried to end. */
export async function endLoanJob(
  { bus }: Instance,
  { name, storage, operator }: Service,
  how: Extract<Command, { endLoanJob: unknown }>['endLoanJob'],
  { journal }: System,
): Promise<void> {
  const job = journal.loans.jobs.findLast(
    ({ service, action, isTargeted }) => service === name && action === 'slowJob' && !isTargeted,
  )
  if (job === undefined) return
  job.isTargeted = true
  if (how === 'cancel') await jobOf(bus, chore, job.id).cancel()
  else if (how === 'purge') await storage.inbox.purge({ ids: [job.id] })
  else await operator.attempt({ action: 'cancel', ids: [job.id] })
}

/**
 * A partner sends the messages of one instance under another ordering key. The service cannot fetch the encryption key of
 * some of them for a while. A message of another tenant follows.
 */
export async function loseKey(service: string, outageMs: number, key: string, system: System): Promise<void> {
  const { world, journal, connect, lostKeys } = system.environment
  const { clock } = world
  const transport = connect('partner')
  if (transport === undefined) return
  const lostKey = `lost.${String(journal.step())}`
  let currentKey = 'partner'
  const [lent, used] = [lentTo(service), usedIn(service)]
  const partner = createBus({
    service: 'partner',
    storage: memoryStorage({ clock }),
    transport,
    sends: [lent, used],
    encryption: { ...decryption, identityKey: 'partner', currentKey: () => currentKey },
    clock,
    logger: silentLogger,
  })
  const labels: string[] = []
  const bystander = `${key} bystander`
  const sendAll = async (): Promise<void> => {
    await partner.start()
    for (const action of ['start', 'linger', 'lost', 'lost', 'use', 'lost', 'use']) {
      const label = `${key} ${action} ${String(labels.length)}`
      labels.push(label)
      currentKey = action === 'lost' ? lostKey : 'partner'
      const options = { tenantId: 'unlucky', orderingKey: `partner ${key}` }
      await partner.send(action === 'start' ? lent : used, { key, action, label }, options)
    }
    await partner.send(lent, { key: bystander, action: 'start', label: bystander }, { tenantId: 'lucky' })
  }
  lostKeys.add(lostKey)
  await system.complete(key, sendAll())
  await world.pass(outageMs)
  lostKeys.delete(lostKey)
  journal.loans.outages.push({ labels, bystander, ms: outageMs, end: journal.step() })
  const states = ['awaiting', 'leased', 'retryScheduled'] as const
  for (let round = 0; round < 100 && (await partner.storage.outbox.query({ states })).records[0]; round += 1)
    await world.pass(5000)
  await system.complete(key, partner.stop())
}

/** Two instances of one key each ask another service, which answers only after the second has started. */
export async function replyLate(
  { bus, release: { service } }: Instance,
  key: string,
  system: System,
): Promise<void> {
  const { world, journal, connect } = system.environment
  const { clock } = world
  const transport = connect('appraiser')
  if (transport === undefined) return
  const [may, june] = [`${key} May`, `${key} June`]
  const hasRun = (label: string): boolean => journal.loans.steps.some((step) => step.label === label)
  const appraisal = appraisalFor(service)
  const handler = defineHandler({
    contract: inquiry,
    async handle({ label }, { send }) {
      if (!hasRun(june)) return postpone({ afterMs: 1000 })
      await send(appraisal, { key, action: 'reply', label: `${label} reply` })
      return undefined
    },
  })
  const appraiser = createBus({
    service: 'appraiser',
    storage: memoryStorage({ clock }),
    transport,
    sends: [appraisal],
    handlers: [handler],
    encryption: decryption,
    clock,
    logger: silentLogger,
  })
  const sendAll = async (): Promise<void> => {
    await appraiser.start()
    await bus.send(lentTo(service), { key, action: 'inquire', label: may })
    await bus.send(usedIn(service), { key, action: 'end', label: `${may} end` })
    await bus.send(lentTo(service), { key, action: 'inquire', label: june })
  }
  await system.complete(key, sendAll())
  journal.loans.inquiries.push(may, june)
  await system.until(`${key} lacks a reply`, () => hasRun(`${may} reply`) && hasRun(`${june} reply`))
  await system.complete(key, appraiser.stop())
}

/** Records what callers and operators are told after all work has finished. */
export async function readLoans({ services, instances, journal: { loans } }: System): Promise<void> {
  for (const { name, storage, operator } of services.filter(({ current }) => current.loans)) {
    const { bus } = [...instances].find(({ release }) => release.service === name) as Instance
    const { operations } = operator
    const own = loans.messages.filter(({ service }) => service === name)
    for (const sent of own.filter(({ action }) => action === 'ask'))
      sent.answer = await jobOf(bus, asked, sent.id).status()
    const { records } = await storage.inbox.query({ states: ['parked'], groups: ['loan'], limit: 1000 })
    for (const { message, failures } of records)
      loans.deadLetters.push({
        id: message.id,
        key: String(message.orderingKey),
        label: String(message.headers?.['label']),
        code: String(failures.at(-1)?.code),
      })
    const { items: stuck } = await operations.sagas({ saga: 'loan', stuck: true })
    const warning = (await operations.doctor()).find(({ problem }) => problem.includes('saga loan'))
    for (const key of new Set(own.map((sent) => sent.key))) {
      const details = await operations.saga({ saga: 'loan', key })
      if (details)
        loans.instances.set(key, {
          status: details.status,
          pendingJobs: details.pendingJobs,
          steps: details.steps.map((step) => step.name),
          deadLetterIds: details.deadLetters.map(({ id }) => id),
          isListed: stuck.some((one) => one.key === key),
          isInDoctor: warning?.problem.includes(key) ?? false,
        })
    }
  }
}
