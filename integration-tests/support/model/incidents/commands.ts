/* Incidents, and what the runbooks in docs/operations tell an operator to do about them. */
import { createBus } from '@litebus/bus'
import { silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import type { Incident } from '../history.ts'
import type { System } from '../system.ts'
import { by, patienceMs, sceneOf, type Scene } from './scene.ts'
import { billsOf, dayMs, reminded, visited, type Visit } from './visits.ts'

const labelsOf = (visits: readonly Visit[]): string[] => visits.map(({ label }) => label)

export async function runIncident(incident: Incident, label: string, system: System): Promise<void> {
  await { replay, erasure, lostKey, restore, rerun, flood }[incident](sceneOf(system, label))
}

/** Both services get a new group, and `b` loses its bills. `a` replays to `b` while one customer returns. */
async function replay(scene: Scene): Promise<void> {
  const { system, journal, a, b, visit, publish, busOf, resultOf, finish } = scene
  const past = ['ada', 'bob', 'ada', 'bob', 'cy'].map((customer) => visit(customer))
  await resultOf(publish(busOf(a), past))
  await finish(past)
  for (const service of [a, b]) {
    service.current = { ...service.current, visits: 'archived' }
    await system.rollOut(service)
  }
  const { records } = await b.storage.inbox.query({ states: ['succeeded'], limit: 1000 })
  const ids = records.flatMap(({ message }) => (message.contractName === 'billed' ? message.id : []))
  await resultOf(b.storage.inbox.purge({ ids, states: ['succeeded'] }))

  const start = journal.step()
  const live = [visit('ada'), visit('ada')]
  const request = { ...by, to: 'b', newestOnly: [['visited']] }
  await resultOf(Promise.all([publish(busOf(a), live), a.operator.operations.replay(request)]))
  const newest = new Map([...past, ...live].map(({ customer, label }) => [customer, label]))
  await scene.awaitRuns('b/archive', [...newest.values()])
  await finish(live)
  const lostCommands = past.flatMap(billsOf)
  journal.incidents.replays.push({ start, end: journal.step(), past: labelsOf(past), newest, lostCommands })
}

/** One of two customers is erased in both services: first without the follow-ups, which cuts the links to them. */
async function erasure(scene: Scene): Promise<void> {
  const { journal, a, b, visit, publish, busOf, resultOf, finish } = scene
  const leaver = visit('leaver', { rounds: 1, hasLongTimer: true })
  const visits = [leaver, visit('stayer', { rounds: 1, hasLongTimer: true })]
  await resultOf(publish(busOf(a), visits))
  await scene.awaitRuns('b/visited', labelsOf(visits))
  await finish(visits)
  const names = new Map<string, string>()
  const readContent = async (): Promise<string[]> => {
    const content = (await a.operator.operations.timers()).items.map(({ key }) => key)
    for (const { name, storage } of [a, b])
      for (const axis of ['inbox', 'outbox'] as const)
        for (const { message, payload } of (await storage[axis].query({ limit: 1000 })).records) {
          const { id, contractName, headers } = message
          const label = names.get(id) ?? headers?.['label']
          if (label === undefined || payload !== 'stored') continue
          names.set(id, label)
          content.push(`${label}, ${contractName} in the ${axis} of ${name}`)
        }
    return content
  }
  const before = await readContent()
  for (const followUps of [false, true]) {
    const erase = ({ operator }: Scene['a'], selection: object) =>
      resultOf(operator.operations.erase({ ...selection, followUps, cancelUnfinished: true }, by))
    const { isComplete, published: ids = [] } = await erase(a, { orderingKey: leaver.customer })
    await erase(b, { orderingKey: leaver.customer })
    if (followUps && ids.length > 0) await erase(b, { ids })
    const after = await readContent()
    journal.incidents.erasures.push({ label: leaver.label, followUps, isComplete, before, after })
  }
}

/** `a` loses the key of a tenant that has a timer and a stored message. A partner goes on publishing for it in clear text. */
async function lostKey(scene: Scene): Promise<void> {
  const { system, world, journal, a, visit, publish, busOf, resultOf, finish } = scene
  const { environment } = system
  const transport = environment.keys ? environment.connect('partner') : undefined
  if (transport === undefined) return
  const { clock } = world
  const { operations } = a.operator
  const tenantId = 'unlucky'
  const keyId = `a.${tenantId}.${String(environment.keys)}`
  const restart = async (): Promise<void> => {
    for (const instance of scene.instancesOf(a)) await system.replace(instance)
  }
  const stored = visit('ada')
  await resultOf(busOf(a).send(reminded, stored, { tenantId, orderingKey: 'ada', afterMs: dayMs }))
  await resultOf(busOf(a).schedule(reminded, stored, { tenantId, key: stored.label, afterMs: dayMs }))
  environment.lostKeys.add(keyId)
  await restart()
  const start = journal.step()
  await resultOf(a.operator.attempt({ action: 'runNow', state: 'awaiting', why: 'delayed' }))

  const partner = createBus<unknown>({
    service: 'partner',
    storage: memoryStorage({ clock }),
    transport,
    publishes: [visited],
    clock,
    logger: silentLogger,
  })
  await resultOf(partner.start())
  const delivered = [visit('ada'), visit('bob')]
  const bystanders = [visit('ada'), visit('bob')]
  await resultOf(publish(partner, delivered, tenantId))
  await resultOf(publish(partner, bystanders, 'lucky'))
  await scene.awaitRuns('b/billed', bystanders.flatMap(billsOf))
  let findings: string[] = []
  // The erasure cannot reach a delivery that is not stored yet.
  for (let waited = 0; waited < patienceMs; waited += 20_000) {
    await world.pass(20_000)
    findings = (await resultOf(operations.doctor())).map(({ problem }) => problem)
    const { items } = await operations.messages({ encryptionKey: keyId })
    if (items.length > delivered.length && findings.some((text) => text.includes(keyId))) break
  }
  const end = journal.step()

  environment.keys = Number(environment.keys) + 1
  await restart()
  const successor = visit('ada')
  await resultOf(publish(partner, [successor], tenantId))
  await resultOf(operations.erase({ encryptionKey: keyId, cancelUnfinished: true }, by))
  await finish([successor])
  await resultOf(partner.stop())
  journal.incidents.lostKeys.push({
    start,
    end,
    keyId,
    lost: labelsOf([stored, ...delivered]),
    bystanders: bystanders.flatMap(billsOf),
    findings,
    successor: successor.label,
    timersLeft: (await operations.timers()).items.filter(({ key }) => key === stored.label).length,
  })
}

/** `a` is backed up while it handles visits, and restored after it has billed these and later ones. */
async function restore(scene: Scene): Promise<void> {
  const { system, world, journal, a, b, visit, publish, busOf, resultOf, finish } = scene
  if (world.postgres === undefined) return
  const running = ['ada', 'bob', 'ada'].map((customer) => visit(customer))
  await resultOf(publish(busOf(b), running))
  await scene.awaitRuns('a/visited', labelsOf(running))
  const backup = await world.postgres.backUp(a.name)
  const later = [visit('ada', { rounds: 2 }), visit('cy', { rounds: 1 })]
  await resultOf(publish(busOf(b), later))
  await finish([...running, ...later])

  for (const instance of scene.instancesOf(a)) await system.stop(instance)
  await backup.restore()
  const record = { ...journal.begin(), forgotten: labelsOf(later) }
  journal.incidents.restores.push(record)
  await resultOf(b.operator.operations.replay({ ...by, to: a.name }))
  await system.rollOut(a)
  await scene.awaitRuns('a/reminded', later.flatMap(billsOf), record.start)
  await system.drain()
  record.end = journal.step()
}

/** `a` runs its reminders again, as they were and as new, and then the visits of one customer. */
async function rerun({ system, journal, a, visit, publish, busOf, resultOf, finish }: Scene): Promise<void> {
  const ofAda = [visit('ada'), visit('ada')]
  const visits = [visit('bob'), ...ofAda]
  await resultOf(publish(busOf(a), visits))
  await finish(visits)
  const bills = visits.flatMap(billsOf)
  for (const [request, selected, asNew, followUps] of [
    [{ contract: 'reminded' }, bills, false, []],
    [{ contract: 'reminded' }, bills, true, bills],
    [{ contract: 'visited', orderingKey: 'ada' }, labelsOf(ofAda), false, []],
  ] as const) {
    const choices = { ...request, renew: asNew, sends: asNew ? ['billed'] : [], overtaken: true }
    const start = journal.step()
    await resultOf(a.operator.reruns.act({ ...choices, again: asNew }, by))
    // A repeated command finds nothing left.
    await resultOf(a.operator.reruns.act(choices, by))
    await system.drain()
    const handler = `a/${request.contract}`
    journal.incidents.reruns.push({
      start,
      end: journal.step(),
      handler,
      asNew,
      selected,
      followUps: [...followUps],
    })
  }
}

/** `a` pauses visits in its inbox and its outbox, and replaces an instance meanwhile. */
async function flood(scene: Scene): Promise<void> {
  const { system, world, journal, a, b, visit, publish, busOf, resultOf, finish } = scene
  const request = { ...by, contract: visited.name }
  await resultOf(a.operator.operations.pause(request))
  await world.pass(10_000)
  const start = journal.step()
  const [incoming, behind, outgoing, free] = [visit('ada'), visit('ada'), visit('bob'), visit('cy')]
  await resultOf(publish(busOf(b), [incoming]))
  await resultOf(publish(busOf(a), [outgoing]))
  for (let waited = 0; waited < patienceMs; waited += 1000) {
    if ((await a.storage.inbox.query({ contracts: [visited.name] })).records.length > 0) break
    await world.pass(1000)
  }
  for (const one of [behind, free]) {
    const { id } = await resultOf(busOf(a).send(reminded, one, { orderingKey: one.customer }))
    journal.incidents.receipts.push({ step: journal.step(), label: one.label, id })
  }
  for (const instance of scene.instancesOf(a).slice(1)) await system.replace(instance)
  await scene.awaitRuns('b/billed', [free.label])
  await world.pass(10_000)
  journal.incidents.contractPauses.push({
    start,
    end: journal.step(),
    held: [`a/visited ${incoming.label}`, `a/reminded ${behind.label}`, `b/visited ${outgoing.label}`],
    free: [`b/visited ${incoming.label}`, `b/billed ${free.label}`],
  })
  await resultOf(a.operator.operations.resume(request))
  await finish([incoming, outgoing])
}
