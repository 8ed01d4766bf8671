import { setTimeout as delay } from 'node:timers/promises'
import { now, type Load } from '../harness/arrivals.ts'
import { startInstance } from '../harness/instance.ts'
import type { ReceiverRequest, Receipts } from './receiver-process.ts'
import type { SenderRequest } from './sender-process.ts'
import type { Assignment, TurnRequest } from './assignment.ts'

/** The two processes of a case. A load resolves when all of its events are handled. */
export interface Services {
  readonly pids: Readonly<Record<'sender' | 'receiver', number>>
  /** Returns the number of orders so far. */
  turn(kind: TurnRequest['kind']): Promise<number>
  /** Sends as fast as the receiver keeps up. Returns the events per second. */
  saturate(ms: number): Promise<number>
  /** Returns the latencies in milliseconds. */
  steady(load: Load): Promise<number[]>
}

const reportMs = 25
const catchUpMs = 60_000

export async function startServices(scope: AsyncDisposableStack, assignment: Assignment): Promise<Services> {
  const moduleOf = (role: string): URL => new URL(`${role}-process.ts`, import.meta.url)
  const args = [JSON.stringify(assignment)]
  const receiver = await startInstance<ReceiverRequest, Receipts>(scope, moduleOf('receiver'), args)
  const sender = await startInstance<SenderRequest, number>(scope, moduleOf('sender'), args)
  let placed = 0

  const report = async (): Promise<Receipts> => {
    const receipts = await receiver.ask({ kind: 'report' })
    sender.tell({ kind: 'progress', handled: receipts.handled })
    return receipts
  }
  const catchUp = async (): Promise<number[]> => {
    const reports: Receipts[] = []
    for (const end = now() + catchUpMs; now() < end;) {
      reports.push(await report())
      if (reports.at(-1)?.handled === placed) return reports.flatMap(({ latencies }) => latencies)
      await delay(reportMs)
    }
    throw new Error(`expected "${assignment.label}" to keep up, found a backlog a minute after the load`)
  }

  return {
    pids: { sender: sender.pid, receiver: receiver.pid },
    async turn(kind) {
      await receiver.ask({ kind })
      return sender.ask({ kind })
    },
    async saturate(ms) {
      const [startedAt, before] = [now(), placed]
      const sending = sender.ask({ kind: 'saturate', ms }, ms)
      while ((await Promise.race([sending, delay(reportMs)])) === undefined) await report()
      placed = await sending
      await catchUp()
      return (1000 * (placed - before)) / (now() - startedAt)
    },
    async steady(load) {
      placed = await sender.ask({ kind: 'steady', ...load }, load.ms)
      return catchUp()
    },
  }
}
