/*
 * After a restore, a reply can arrive before the instance has sent its request again. It then waits under an ordering key of
 * its own, so that the messages that lead to the request can pass it.
 */
import type { HandlerResult } from '@litebus/core'
import type { NewMessage } from '@litebus/core/adapter'
import type { SagaRequest } from '@litebus/core/internal'
import { startTimeout } from './contracts.ts'
import { copyOf, wasKept } from './kept.ts'
import { digestOf } from './keys.ts'
import type { Route } from './options.ts'
import { holdBack } from './refusal.ts'
import { recordedSteps, type Turn } from './turn.ts'

/** Marks a copy that waits outside the ordering key of its instance. */
const topic = 'litebus.saga.held'
const recordedReplies = 100
/** Shorter than the wait of a timeout, so that a reply which was held by mistake still precedes it. */
const doubtfulWaitMs = 10 * 60_000

/** Calls `handle`, unless the message answers a request that has not been sent, or was sent behind such a reply. */
export async function afterRequest(
  turn: Turn,
  { contract }: Route,
  handle: () => Promise<HandlerResult>,
): Promise<HandlerResult> {
  const { message, record, runtime, heldReplies, request } = turn
  const { replayId, sourceKey } = message
  if (message.topic === topic) return release(turn, request)
  if (wasKept(message) || (request ?? replayId) === undefined) return handle()
  const isEarly = request !== undefined && (await isUnsent(turn, request))
  if (!isEarly && heldReplies.length === 0) return handle()
  // Only these have arrived in the order of their sender. Any other message may be needed for the request.
  const orderingKey = heldKey(turn, replayId, contract.stream, sourceKey ?? message.id)
  if (!isEarly && !heldReplies.some((held) => held.orderingKey === orderingKey)) return handle()

  const copy = heldCopy(turn, orderingKey)
  const stepId = request?.stepId
  turn.heldReplies = heldReplies
    .filter((held) => held.orderingKey !== orderingKey || held.stepId !== stepId)
    .concat({ orderingKey, stepId, messageId: copy.id, until: runtime.clock.now() + runtime.startWaitMs })
    .slice(-recordedReplies)
  if (record.status === 'waiting' && !turn.timeouts.has(startTimeout))
    turn.timers.set(startTimeout, { afterMs: runtime.startWaitMs })
  return turn.moveTo(copy)
}

/** The id of a held reply that may clear the handled timeout. A timeout that has to send a request waits for none. */
export function awaitedReply({ message, heldReplies }: Turn): string | undefined {
  const isCause = heldReplies.some(({ stepId }) => stepId === (message.originalId ?? message.id))
  return isCause ? undefined : heldReplies[0]?.messageId
}

/** Lets a timeout wait for that reply, without blocking the steps that lead to its request. */
export async function holdTimeout(turn: Turn, replyId: string): Promise<HandlerResult> {
  const { message, runtime } = turn
  if (message.topic !== topic) return turn.moveTo(heldCopy(turn, heldKey(turn, message.id)))
  return holdBack(message.createdAt, runtime.clock.now(), {
    text: `This timeout waits for the reply ${replyId}, which has arrived before its request.`,
    remedy: `Find out why the message ${replyId} waits. The timeout stops waiting after 15 minutes.`,
  })
}

/** Returns a held copy to the ordering key of its instance, once its request is sent or its time is over. */
async function release(turn: Turn, request: SagaRequest | undefined): Promise<HandlerResult> {
  const { message, record, runtime } = turn
  if (request !== undefined && (await isUnsent(turn, request))) {
    const now = runtime.clock.now()
    if (now - message.createdAt.getTime() < waitMsFor(turn, request))
      return holdBack(message.createdAt, now, {
        text: `It answers the request ${request.messageId}, which its saga instance has to send again after a restore.`,
        remedy:
          'Replay in each service that sends to this one. The reply stops waiting after startWaitMs at the latest.',
      })
    runtime.warn('a reply runs although its request was not sent again in time', message.id)
  }
  turn.heldReplies = turn.heldReplies.filter(({ messageId }) => messageId !== message.id)
  return turn.moveTo(copyOf(message, record.key))
}

/** Whether the key has yet to send a request. Normally the recorded steps answer that, without a query. */
async function isUnsent(turn: Turn, { stepId, at, messageId }: SagaRequest): Promise<boolean> {
  const { status, progress } = turn.record
  const { routes, outbox, clock } = turn.runtime
  const isOver = (status === 'completed' || status === 'aborted') && !canRestart(routes)
  // A job of the step may be the one that sends it.
  const hasRun = progress.pendingJobs === 0 && progress.steps.some((step) => step.stepId === stepId)
  if (isOver || hasRun || outbox === undefined) return false
  return clock.now() - at < outbox.retentionMs() && !(await turn.hasSent(messageId))
}

/** A purge also takes a request from the outbox. Only a replay, or a complete history without its step, shows a restore. */
function waitMsFor({ message, record, runtime }: Turn, { stepId }: SagaRequest): number {
  const { steps } = record.progress
  const mayHaveRun =
    steps.length >= recordedSteps ||
    canRestart(runtime.routes) ||
    steps.some((step) => step.stepId === stepId)
  return Math.min(
    runtime.startWaitMs,
    mayHaveRun && message.replayId === undefined ? doubtfulWaitMs : Infinity,
  )
}

/** Whether the keys of a saga recur. */
export function canRestart(routes: readonly Route[]): boolean {
  return routes.some(({ start }) => start?.restart === true)
}

function heldKey({ record }: Turn, ...names: readonly (string | undefined)[]): string {
  return `${topic}:${digestOf(record.key, ...names)}`
}

/** An erasure finds it by its `sourceKey`. */
function heldCopy({ message, record }: Turn, orderingKey: string): NewMessage {
  return { ...copyOf(message, orderingKey), topic, sourceKey: record.key }
}
