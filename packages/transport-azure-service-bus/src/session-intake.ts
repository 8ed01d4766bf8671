import { randomUUID } from 'node:crypto'
import type { ServiceBusSessionReceiver } from '@azure/service-bus'
import { sleep, untilAborted, whenAborted } from '@litebus/core/adapter'
import type { Clock, Logger } from '@litebus/core'
import type { ClientGeneration } from './connection.ts'
import { codeOf } from './errors.ts'
import type { HeldLock, LockKeeper } from './lock-keeper.ts'
import { openReceivingLink, type ReceivingLink } from './receiving-link.ts'
import { peek, receiverOptions, type IntakeEvents, type SourceIntake } from './source-intake.ts'

/** Options for receiving from sessions. */
export interface SessionIntakeOptions {
  /** Path of the source. */
  readonly path: string
  /** Most messages of a session that may be held. */
  readonly credit: number
  /** Maximum concurrent sessions. */
  readonly sessions: number
  /** How long an empty session is kept while a slot is free. */
  readonly idleMs: number
  /** How long the answer to a settlement may take. */
  readonly answerTimeoutMs: number
  /** Session lock duration. */
  readonly lockDurationMs: number
  /** Renews the session locks. */
  readonly locks: LockKeeper
  /** Clock for timers and timestamps. */
  readonly clock: Clock
  /** Where log lines go. */
  readonly logger: Logger
}

/** After this time a session is released if all slots are taken, since other sessions may be waiting. */
const turnMs = 30_000
/** Minimum wait for a session's first message: an accepted session has messages, but this process may be busy. */
const firstMessageMs = 1000
/** Pause after a session could not be locked. */
const pauseMs = 250

/** After these errors, a single probe session is requested, with backoff, before all slots request sessions again. */
const refusesSessions = new Set(['InvalidOperation', 'ServiceBusy'])

/** Receives from a source with sessions: each slot serves one session on its own link, then accepts the next. */
export function createSessionIntake(options: SessionIntakeOptions, events: IntakeEvents): SourceIntake {
  const { path, clock, locks } = options
  const links = new Set<ReceivingLink>()
  let stop = new AbortController()
  let accepting = 0
  /** True if the entity has granted a session and refused none since. */
  let proven = false

  /** If no slot is asking for a session, others may be waiting, and keeping an empty one would limit the rate. */
  const releaseEmptySessions = (): void => {
    if (accepting > 0) return
    for (const link of links) if (link.received > 0 && link.isEmpty) void link.retire()
  }
  /** Serves a session until it is idle, has used up `turnMs`, or is lost. */
  const serve = async (receiver: ServiceBusSessionReceiver, stopped: AbortSignal): Promise<void> => {
    const lock: HeldLock = {
      renew: () => receiver.renewSessionLock(),
      onLost: () => {
        link.end()
      },
    }
    let idleUntil = clock.monotonic() + Math.max(firstMessageMs, options.idleMs)
    const link = openReceivingLink({
      receiver,
      credit: options.credit,
      answerTimeoutMs: options.answerTimeoutMs,
      clock,
      logger: options.logger,
      onMessage: events.onMessage,
      onLockLost: events.onLockLost,
      onEmpty() {
        idleUntil = clock.monotonic() + options.idleMs
        releaseEmptySessions()
      },
      onEnd: (error) => {
        events.onLinkEnd(link, error)
      },
    })
    const renewal = locks.hold(lock, options.lockDurationMs, receiver.sessionLockedUntilUtc)
    links.add(link)
    events.onLink(link)
    link.closed.addEventListener(
      'abort',
      () => {
        links.delete(link)
        renewal.remove()
      },
      { once: true },
    )
    releaseEmptySessions()
    const began = clock.monotonic()
    const either = AbortSignal.any([stopped, link.closed])
    while (!either.aborted) {
      const now = clock.monotonic()
      const idleLeftMs = link.isEmpty ? idleUntil - now : options.idleMs
      const hadItsTurn = accepting === 0 && now - began >= turnMs
      if (idleLeftMs <= 0 || hadItsTurn) break
      await sleep(clock, Math.min(idleLeftMs, options.idleMs), either)
    }
    await link.retire()
    await whenAborted(link.closed)
  }
  const acceptNext = async (
    { client, lost }: ClientGeneration,
    stopped: AbortSignal,
  ): Promise<ServiceBusSessionReceiver | undefined> => {
    accepting += 1
    try {
      return await untilAborted(
        client.acceptNextSession(path, { ...receiverOptions, abortSignal: stopped }),
        lost,
      )
    } catch (error) {
      const code = codeOf(error)
      // The service timed out waiting for a session with messages.
      if (code === 'ServiceTimeout') return undefined
      if (code !== 'SessionCannotBeLocked') throw error
      await sleep(clock, pauseMs, stopped)
      return undefined
    } finally {
      accepting -= 1
    }
  }
  /**
   * Checks that the entity supports sessions. Waiting for the next session does not show that, but a session with a new
   * name is granted at once.
   */
  const proveSessions = async ({ client }: ClientGeneration): Promise<void> => {
    const asked = client.acceptSession(path, `litebus-probe-${randomUUID()}`, receiverOptions)
    const receiver = await asked.catch((error: unknown) => {
      if (codeOf(error) !== 'SessionCannotBeLocked') throw error
      // The SDK reports every refusal with this code; `acceptNextSession` passes on the real reason.
      return client.acceptNextSession(path, receiverOptions)
    })
    await receiver.close()
  }
  const run = async (generation: ClientGeneration, stopped: AbortSignal): Promise<void> => {
    while (!stopped.aborted && !generation.lost.aborted) {
      const receiver = await acceptNext(generation, stopped)
      if (receiver !== undefined) await serve(receiver, stopped)
    }
  }

  return {
    async open(generation, signal) {
      await peek(generation, path, 1)
      if (!proven) await untilAborted(proveSessions(generation), generation.lost)
      proven = true
      if (signal.aborted) return
      const stopping = new AbortController()
      stop.abort()
      stop = stopping
      for (let index = 0; index < options.sessions; index += 1)
        void run(generation, stopping.signal).catch((error: unknown) => {
          if (stopping.signal.aborted || generation.lost.aborted) return
          stopping.abort()
          proven = !refusesSessions.has(codeOf(error) ?? '')
          events.onOver('no session could be accepted')
        })
    },
    async retire() {
      stop.abort()
      await Promise.all([...links].map((link) => link.retire()))
    },
    leavePlaces: () => undefined,
    async isAlive(generation) {
      await peek(generation, path, 1)
      return true
    },
  }
}
