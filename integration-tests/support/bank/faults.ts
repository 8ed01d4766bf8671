/* What happens to the bank while its senders work. Each fault fails unless it has struck. */
import { expect } from '@jest/globals'
import { systemClock } from '@litebus/core'
import { withTimeout } from '@litebus/core/adapter'
import type { BankService } from '../../fixtures/workers/bank.ts'
import { until } from '../services/eventually.ts'
import type { TcpProxy } from '../services/tcp-proxy.ts'
import type { Bank, Seat } from './bank.ts'
import type { Senders } from './senders.ts'

export interface Scene {
  readonly bank: Bank
  readonly senders: Senders
  /** Chooses by the seed of the round. */
  readonly oneOf: <T>(items: readonly T[]) => T
}

export const patiently = { timeoutMs: 120_000, intervalMs: 250 }

const services: readonly BankService[] = ['accounts', 'ledger']

const inTime = <T>(what: string, work: Promise<T>): Promise<T> =>
  withTimeout(work, {
    clock: systemClock,
    limitMs: patiently.timeoutMs,
    onLate: () => new Error(`expected ${what}`),
  })

/** Makes a process signal itself between a write and the commit of a handler. Returns a query for the row of a later attempt. */
async function interrupt({ worker }: Seat, signal: NodeJS.Signals): Promise<string> {
  return String(await inTime('a handler to run', worker.ask(signal)))
}

async function kill({ bank, oneOf }: Scene, service: BankService): Promise<void> {
  const seat = oneOf(bank.seats[service])
  await interrupt(seat, 'SIGKILL')
  expect(await seat.worker.ended).toBe('SIGKILL')
  seat.worker = await seat.start()
}

/** In `ledger`, the frozen transaction has locked a row that the retry needs. */
async function freeze({ bank, oneOf }: Scene, service: BankService): Promise<void> {
  const seat = oneOf(bank.seats[service])
  const query = await interrupt(seat, 'SIGSTOP')
  await until(async () => (await bank.query(service, query)).length > 0, {
    ...patiently,
    expectation: `another instance of ${service} to do the work of a frozen one`,
  })
  seat.worker.thaw()
}

async function cut({ bank, senders }: Scene): Promise<void> {
  const { failed } = senders.counts
  for (const { proxy } of Object.values(bank.seats).flat()) {
    await until(() => proxy.connections > 0, patiently)
    proxy.cut()
  }
  // The pool of the senders replaces an idle connection without an error.
  await until(() => (bank.proxy.cut(), senders.counts.failed > failed), { ...patiently, intervalMs: 20 })
}

/** A request of the protocol that is only `COMMIT`. The store sends its own commits after other statements. */
const commitOfApplication = /^.{5,7}COMMIT/su

async function loseCommit(proxy: TcpProxy, request: RegExp): Promise<void> {
  const answer = await inTime('a commit', proxy.loseAnswerTo(request))
  // A packet has three bytes for its length and one for its number. It then begins with 0 for "OK", or with 255 and the
  // number of an error. The errors from 1158 to 1160 only say that the client has left.
  const said: (number | 'OK')[] = []
  for (let at = 0; at < answer.length; at += 4 + answer.readUIntLE(at, 3))
    said.push(answer[at + 4] === 255 ? answer.readUInt16LE(at + 5) : 'OK')
  expect(said.findLast((one) => one === 'OK' || one < 1158 || one > 1160)).toBe('OK')
}

const loseCommitIn = ({ bank, oneOf }: Scene, service: BankService, request: RegExp): Promise<void> =>
  loseCommit(oneOf(bank.seats[service]).proxy, request)

async function restartServer({ bank, senders }: Scene, end: 'kill' | 'stop'): Promise<void> {
  const { failed } = senders.counts
  await bank.server[end]()
  await until(() => senders.counts.failed > failed, patiently)
  await bank.server.start()
}

/** Replaces the instances of `ledger` with a release that has a further group, and restarts one of `accounts`. */
async function deploy({ bank, oneOf }: Scene): Promise<void> {
  bank.release = 2
  const replace = async (seat: Seat): Promise<void> => {
    const old = seat.worker
    seat.worker = await seat.start()
    old.terminate()
    expect(await inTime('an instance to stop', old.ended)).toBe(0)
  }
  await Promise.all([...bank.seats.ledger, oneOf(bank.seats.accounts)].map(replace))
  await until(async () => (await bank.query('ledger', 'SELECT 1 FROM audit LIMIT 1')).length > 0, patiently)
}

export const faults: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  'a killed worker of accounts': (scene) => kill(scene, 'accounts'),
  'a killed worker of ledger': (scene) => kill(scene, 'ledger'),
  'a frozen worker of accounts': (scene) => freeze(scene, 'accounts'),
  'a frozen worker of ledger': (scene) => freeze(scene, 'ledger'),
  'cut connections': cut,
  'a lost answer to the commit of a sender': ({ bank }) => loseCommit(bank.proxy, commitOfApplication),
  'a lost answer to the commit of a handler': (scene) =>
    loseCommitIn(scene, scene.oneOf(services), commitOfApplication),
  'a lost answer to a commit of the inbox': (scene) =>
    loseCommitIn(scene, scene.oneOf(services), /UPDATE \S+inbox_queue.*;COMMIT$/su),
  'a lost answer to a commit of the outbox': (scene) =>
    loseCommitIn(scene, 'accounts', /UPDATE \S+outbox_queue.*;COMMIT$/su),
  'a crash of the server': (scene) => restartServer(scene, 'kill'),
  'a restart of the server': (scene) => restartServer(scene, 'stop'),
  'a deployment': deploy,
}
