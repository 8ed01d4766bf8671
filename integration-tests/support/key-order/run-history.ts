import { wireHeaders } from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import { seededRandom } from '../random/seeded-random.ts'
import type { Broker, BrokerSetup, Published } from './broker.ts'
import type { History } from './history.ts'
import { startInstance, type Instance } from './instance.ts'
import { simulatedLockingBroker } from './locking-brokers.ts'
import { simulatedClock } from './network.ts'
import { simulatedRabbitmq } from './rabbitmq.ts'

/** Longer than every backoff and hold limit of a history. */
const endWithinS = 1200

/** What has happened to one message. */
interface Fate {
  readonly message: Published
  requeues: number
  hasRun: boolean
}

function brokerOf(history: History, setup: BrokerSetup): Broker {
  const { broker } = history
  return broker === 'sessions' || broker === 'groups' || broker === 'log'
    ? simulatedLockingBroker(broker, setup)
    : simulatedRabbitmq(broker, history, setup)
}

/** A body is the number of its message within its key, so different keys have equal bodies. */
function numberOf({ body }: Pick<Published, 'body'>): number {
  return Number(body.toString())
}

/**
 * Plays a history, ends its faults, and returns the broken rules: the first effects of each key are in the order of the
 * publishes, no message is lost, none is blamed for the deliveries of another, and the source becomes empty.
 */
export async function runHistory(history: History): Promise<string[]> {
  const clock = simulatedClock()
  const setup = { clock, random: seededRandom(history.seed) }
  const broker = brokerOf(history, setup)
  const published = new Map<string, Fate[]>()
  const blamed = new Set<string>()
  const effects = new Map<string, Set<number>>()
  const everStarted: Instance[] = []
  let cutsNextWriter = false
  const deliveriesOf = ({ message, requeues }: Fate): number =>
    (broker.deliveriesOf?.(message) ?? Infinity) + requeues
  const watch = (delivery: Delivery): Delivery => {
    const key = delivery.message.headers[wireHeaders.orderingKey] as string
    const fate = published.get(key)?.[numberOf(delivery.message)] as Fate
    if ((delivery.deliveryCount ?? 1) > deliveriesOf(fate))
      blamed.add(`blame: ${key}${String(numberOf(fate.message))} was charged the deliveries of another`)
    return {
      ...delivery,
      returnToQueue(how) {
        fate.requeues += 1
        return delivery.returnToQueue(how)
      },
    }
  }
  const start = (
    isDeployed: boolean,
    slots: number | undefined,
  ): Instance & { readonly isDeployed: boolean } => {
    const instance = startInstance({
      ...setup,
      history,
      broker,
      isDeployed,
      slots,
      watch,
      onWrite(network, events) {
        for (const { key, number } of events) (published.get(key)?.[number] as Fate).hasRun = true
        if (cutsNextWriter)
          clock.schedule(0, () => {
            network.inflict('cut')
          })
        cutsNextWriter = false
      },
      onEffect: ({ key, number }) => effects.set(key, (effects.get(key) ?? new Set<number>()).add(number)),
    })
    everStarted.push(instance)
    return { ...instance, isDeployed }
  }
  const publish = (key: string, version: number, isLarge = false): void => {
    const fates = published.get(key) ?? []
    const body = Buffer.from(String(fates.length))
    // Only the reported size is large, which keeps a history quick.
    if (isLarge) Object.defineProperty(body, 'byteLength', { value: 1024 * 1024 })
    const message = {
      key,
      messageId: history.hasIds ? `${key}${String(fates.length)}` : undefined,
      body,
      headers: {
        [wireHeaders.contractName]: 'changed',
        [wireHeaders.contractVersion]: String(version),
        [wireHeaders.orderingKey]: key,
      },
    }
    published.set(key, [...fates, { message, requeues: 0, hasRun: false }])
    broker.publish(message)
  }

  const instances = history.instances.map((slots) => start(false, slots))
  await clock.advance(50)
  for (const { command, thenMs } of history.steps) {
    if ('publish' in command)
      for (let at = 0; at < command.count; at++) publish(command.publish, command.version)
    else if ('backlog' in command) for (let at = 0; at < command.backlog; at++) publish('a', 1, true)
    else if ('handOver' in command) {
      cutsNextWriter = true
      for (let at = 0; at < command.handOver; at++) publish('a', 1)
    } else {
      const index = command.on % instances.length
      const instance = instances[index] as Instance
      if ('network' in command) instance.network.inflict(command.network)
      else if ('store' in command) instance.setStore(command.store)
      else if ('isPaused' in command) instance.setPaused(command.isPaused)
      else {
        if (command.restart === 'crash') instance.crash()
        else void instance.stop({ budgetMs: command.restart === 'stop' ? 30_000 : 200 })
        instances[index] = start(command.deploys, command.slots)
      }
    }
    await clock.advance(thenMs)
  }

  for (const instance of everStarted) {
    instance.network.inflict('heal')
    instance.setStore('up')
    instance.setPaused(false)
  }
  const needsDeployment = history.steps.some(({ command }) => 'publish' in command && command.version > 1)
  for (const [index, instance] of instances.entries()) {
    if (!needsDeployment || instance.isDeployed) continue
    void instance.stop({ budgetMs: 30_000 })
    instances[index] = start(true, history.instances[index])
  }
  for (let second = 0; second < endWithinS && broker.depth > 0; second++) await clock.advance(1000)

  const broken = broker.depth > 0 ? [`progress: ${String(broker.depth)} messages stay at the broker`] : []
  // A lost connection looks like a crash of the handler that was about to start.
  let interruptions = history.steps.filter(
    ({ command }) => 'network' in command || 'handOver' in command || 'restart' in command,
  ).length
  for (const [key, fates] of published) {
    const dead = new Set(broker.deadLetters?.filter((one) => one.key === key).map(numberOf))
    for (const number of dead) {
      const fate = fates[number] as Fate
      const isPastQueueLimit = deliveriesOf(fate) > (history.deliveryLimit ?? Infinity)
      const limit = Math.min(history.maxDeliveries, history.deliveryLimit ?? Infinity)
      const isPastOwnLimit = history.receiver === 'consumer' && deliveriesOf(fate) > limit
      if (isPastQueueLimit || (isPastOwnLimit && (fate.hasRun || interruptions-- > 0))) continue
      blamed.add(`blame: ${key}${String(number)} became a dead letter through no fault of its own`)
    }
    const expected = [...fates.keys()].filter((number) => !dead.has(number))
    const found = [...(effects.get(key) ?? [])].filter((number) => !dead.has(number))
    const rule = found.some((number, index) => number !== expected[index]) ? 'order' : 'loss'
    if (rule === 'order' || (found.length < expected.length && broker.depth === 0))
      broken.push(`${rule}: key ${key} took effect as ${found.join()}, of ${expected.join()}`)
  }
  return [...broken, ...blamed]
}
