import {
  definedOptions,
  isUuid,
  type Axis,
  type MessageSummary,
  type RedriveRecord,
} from '@litebus/core/adapter'
import { pauseOf } from '@litebus/core/internal'
import { axes, readArguments } from './arguments.ts'
import type { Context } from './options.ts'
import { readPage, type List } from './pages.ts'
import type { FindRequest, MessageDetails, Page, WaitReason } from './types.ts'
import { describePause, isServedBy } from './workers.ts'

const shownRedrives = 100

/** Searches inbox and outbox. */
export async function findMessages(
  { store }: Context,
  text: string,
  request: FindRequest = {},
): Promise<Page<MessageSummary>> {
  const { by, ...page } = readArguments('find', { ...request, text })
  const search = (wanted: string): Promise<Page<MessageSummary>> => {
    const lists = axes.map(
      (axis): List<MessageSummary> =>
        (range) =>
          store.find(axis, { text: wanted, by }, range),
    )
    return readPage(lists, page, ({ createdAt }) => -createdAt.getTime())
  }
  const found = await search(text)
  // Keys may contain spaces and capitals, so a pasted value is normalized only if it matches nothing as it is.
  const trimmed = text.trim()
  const normalized = isUuid(trimmed.toLowerCase()) ? trimmed.toLowerCase() : trimmed
  return found.items.length > 0 || normalized === text ? found : search(normalized)
}

/** Collects what is known about a message. */
export async function explainMessage(
  context: Context,
  axis: Axis,
  id: string,
): Promise<MessageDetails | undefined> {
  const byId = async (within: Axis, text = ''): Promise<MessageSummary | undefined> =>
    isUuid(text) ? (await context.store.find(within, { text, by: ['id'] }, { limit: 1 }))[0]?.item : undefined
  const message = await byId(axis, id)
  if (message === undefined) return undefined
  const redrives: RedriveRecord[] = []
  for await (const record of context.audit.read({ place: axis, messageIds: [id] }))
    if (redrives.push(record) > shownRedrives) redrives.shift()
  return definedOptions<MessageDetails>({
    message,
    reason: await reasonOf(context, message),
    causedBy: await byId('inbox', message.causationId),
    caused: await findMessages(context, id, { by: ['causationId'] }),
    redrives,
  })
}

/** Reasons that need an operator come before those that end by themselves. */
async function reasonOf(context: Context, message: MessageSummary): Promise<WaitReason | undefined> {
  const { axis, id, state, dueAt } = message
  if (state === 'succeeded') return undefined
  if (state === 'parked')
    return { code: 'deadLettered', text: 'It is a dead letter. Fix the cause, then redrive it.' }
  if (state === 'leased') return { code: 'running', text: 'A worker has leased it.' }
  const waitsFor = await context.store.waitsFor(axis, id)
  if (waitsFor?.state === 'parked')
    return {
      code: 'blocked',
      text: 'A dead letter blocks its ordering key. Redrive or purge that message.',
      waitsFor,
    }
  const stopped = await stoppedGroup(context, message)
  if (stopped !== undefined) return stopped
  if (waitsFor !== undefined)
    return { code: 'behind', text: 'It waits for an earlier message of its ordering key.', waitsFor }
  if (dueAt === undefined || dueAt.getTime() <= context.clock.now())
    return {
      code: 'queued',
      text:
        axis === 'inbox'
          ? 'It is due, and waits for a free handler or for a limit of its group.'
          : 'It is due, and waits for the relay or the broker.',
    }
  return state === 'retryScheduled'
    ? { code: 'retry', text: `Its last attempt failed. The next one is due at ${dueAt.toISOString()}.` }
    : {
        code: 'delayed',
        text: `It is delayed until ${dueAt.toISOString()}${axis === 'inbox' ? ' by its sender or handler' : ', by its sender or because the broker is unavailable'}.`,
      }
}

async function stoppedGroup(
  { store, control }: Context,
  { axis, group, contractName }: MessageSummary,
): Promise<WaitReason | undefined> {
  const pause = axis === 'inbox' ? pauseOf(await control.pauses(), group) : undefined
  if (pause !== undefined) return { code: 'paused', text: describePause(pause) }
  const serving = (await store.instances()).filter((instance) => isServedBy(instance, axis, group))
  if (serving.length === 0) {
    // Processors that were created without a bus are not registered.
    if ((await store.backlogs(axis)).some((backlog) => backlog.group === group && backlog.hasProcessor))
      return undefined
    return {
      code: 'noWorker',
      text: `No running instance has ${axis === 'inbox' ? `the handler group ${group}` : 'a relay'}.`,
    }
  }
  const isUnknown =
    axis === 'inbox' &&
    !contractName.startsWith('litebus.') &&
    serving.every(({ handles }) => handles.length > 0 && !handles.includes(contractName))
  return isUnknown
    ? { code: 'noWorker', text: `No running instance has a handler for ${contractName}.` }
    : undefined
}
