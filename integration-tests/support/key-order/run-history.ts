import { wireHeaders } from '@litebus/core'
import { seededRandom } from '../random/seeded-random.ts'
import type { Broker, BrokerSetup } from './broker.ts'
import type { History } from './history.ts'
import { startInstance, type Instance } from './instance.ts'
import { simulatedLockingBroker } from './locking-brokers.ts'
import { simulatedClock } from './network.ts'
import { simulatedRabbitmq } from './rabbitmq.ts'

/** Longer than every backoff and hold limit of a history. */
const endWithinS = 1200

function brokerOf({ broker, queue }: History, setup: BrokerSetup): Broker {
  return broker === 'sessions' || broker === 'groups' || broker === 'log'
    ? simulatedLockingBroker(broker, setup)
    : simulatedRabbitmq(broker, queue, setup)
}

/**
 * Plays a history, ends its faults, and returns the broken rules: the first effects of each key are in the order of the
 * publishes, no message is lost, and the source becomes empty.
 */
export async function runHistory(history: History): Promise<string[]> {
  const clock = simulatedClock()
  const setup = { clock, random: seededRandom(history.seed) }
  const broker = brokerOf(history, setup)
  const published = new Map<string, number[]>()
  const effects = new Map<string, Set<number>>()
  const everStarted: Instance[] = []
  let cutsNextWriter = false
  const start = (isDeployed: boolean): Instance & { readonly isDeployed: boolean } => {
    const instance = startInstance({
      ...setup,
      history,
      broker,
      isDeployed,
      onWrite(network) {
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
  const publish = (key: string, version: number): void => {
    const numbers = published.get(key) ?? []
    const number = numbers.length
    published.set(key, [...numbers, number])
    broker.publish({
      key,
      messageId: history.hasIds ? `${key}${String(number)}` : undefined,
      body: Buffer.from(JSON.stringify({ key, number })),
      headers: {
        [wireHeaders.contractName]: 'changed',
        [wireHeaders.contractVersion]: String(version),
        [wireHeaders.orderingKey]: key,
      },
    })
  }

  const instances = Array.from({ length: history.instances }, () => start(false))
  await clock.advance(50)
  for (const { command, thenMs } of history.steps) {
    if ('publish' in command)
      for (let at = 0; at < command.count; at++) publish(command.publish, command.version)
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
        instances[index] = start(command.deploys)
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
    instances[index] = start(true)
  }
  for (let second = 0; second < endWithinS && broker.depth > 0; second++) await clock.advance(1000)

  const broken = broker.depth > 0 ? [`progress: ${String(broker.depth)} messages stay at the broker`] : []
  for (const [key, numbers] of published) {
    const found = [...(effects.get(key) ?? [])]
    const rule = found.some((number, index) => number !== index) ? 'order' : 'loss'
    if (rule === 'order' || (found.length < numbers.length && broker.depth === 0))
      broken.push(`${rule}: key ${key} took effect as ${found.join()}, of ${String(numbers.length)} messages`)
  }
  return broken
}
