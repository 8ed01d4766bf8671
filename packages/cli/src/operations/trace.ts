import { receiverTopic } from '@litebus/core/internal'
import type { ExplainedMessage } from '@litebus/operations'
import { followMessage, type TrailStep } from '@litebus/operations/internal'
import { planLine } from '../command-line.ts'
import { json as toJson, plain, ageOf } from '../terminal.ts'
import { timeOf, type Invocation, type Service } from './invocation.ts'
import { lastErrorOf, placeOf, statusOf } from './message-columns.ts'
import { narrowedHint } from './messages.ts'
import { adviceOn } from './remedies.ts'
import { openServices } from './services.ts'

type Tracing = Invocation<{ readonly withConfig?: readonly string[]; readonly allTenants?: boolean }>
type Step = TrailStep & ExplainedMessage

/** Draws the causes and effects of a message. Returns whether every service could be searched. */
export async function trace(invocation: Tracing): Promise<boolean> {
  const { terminal, json, options, argument = '' } = invocation
  await using opened = new AsyncDisposableStack()
  const services = await openServices(invocation, options.withConfig ?? [], opened)
  const trail = await followMessage(
    Object.fromEntries([...services].map(([name, { operations }]) => [name, operations])),
    argument,
    options,
  )
  const failed = trail.unavailable.map(({ service, error }) => `${service} (${error})`).join(', ')
  const problem = `These services were not searched, because they are unavailable: ${failed}; litebus status with their --service or --schema shows the cause`
  if (trail.unavailable.filter(({ service }) => services.has(service)).length === services.size)
    throw new Error(problem)

  const steps = await withReasons(trail.steps, services)
  if (json) terminal.out(toJson({ ...trail, steps }))
  else {
    const unread = new Set(trail.unavailable.map(({ service }) => service))
    const searched = [...services.keys()].filter((name) => !unread.has(name))
    terminal.err(
      plain(
        `Searched ${searched.join(', ')}${unread.size === 0 ? '' : `. Could not read ${[...unread].join(', ')}`}`,
      ),
    )
    if (steps.length === 0)
      terminal.err(
        `No message${unread.size === 0 ? '' : ' of the searched services'} has this id, sender's id, ordering key, idempotency key, workflow key or correlation id. For other databases, add --with-config FILE.`,
      )
    else terminal.out(draw(steps).join('\n'))
    for (const [name, service] of services) {
      const own = steps.filter((step) => step.service === name)
      const end =
        trail.isTruncated || failed !== '' ? undefined : own.find((step) => isUnreceived(step, steps))
      for (const advice of [
        await adviceOn(service, own),
        end === undefined ? '' : await replayAdvice(service, end, services),
      ])
        if (advice !== '') terminal.err(advice)
    }
  }
  if (trail.isTruncated)
    terminal.err('The trail may be longer: litebus show ID lists what one message caused')
  if (trail.isNarrowed === true) terminal.err(narrowedHint)
  if (failed !== '') terminal.err(plain(problem))
  return failed === ''
}

async function withReasons(
  steps: readonly TrailStep[],
  services: ReadonlyMap<string, Service>,
): Promise<readonly Step[]> {
  const explained = new Map<TrailStep, ExplainedMessage | undefined>()
  for (const [name, { operations }] of services) {
    const unfinished = steps.filter(
      ({ service, message }) => service === name && message.state !== 'succeeded',
    )
    for (const [axis, own] of Map.groupBy(unfinished, ({ message }) => message.axis)) {
      const ids = own.map(({ message }) => message.id)
      // Without its reason, a step still shows its state.
      const page = await operations.messages({ axis, ids, limit: ids.length }).catch(() => undefined)
      const byId = new Map(page?.items.map((item) => [item.message.id, item]))
      for (const step of own) explained.set(step, byId.get(step.message.id))
    }
  }
  return steps.map((step) => ({ ...step, allowedActions: [], ...explained.get(step) }))
}

/** Beyond this, a chain without branches continues in one column. */
const maxIndent = 24

function draw(steps: readonly Step[], parent?: number, indent = ''): readonly string[] {
  const children = [...steps.entries()].filter(([, step]) => step.parent === parent)
  return children.flatMap(([index, step], position) => {
    const { service, message, afterMs } = step
    const gap = (afterMs === undefined ? '' : `+${ageOf(afterMs)}`).padStart(7)
    const [branch, below] =
      parent === undefined ? ['', ''] : position === children.length - 1 ? ['└─ ', '   '] : ['├─ ', '│  ']
    const status = isPublished(step) ? 'published' : statusOf(step)
    const partition = message.partition === undefined ? '' : `[${message.partition}]`
    const text = [
      `${service}${partition} ${placeOf(message)}`,
      message.contractName,
      status,
      lastErrorOf(message),
    ].join('  ')
    return [
      plain(`${message.id}  ${timeOf(message.createdAt)} ${gap}  ${indent}${branch}${text}`).trimEnd(),
      ...draw(steps, index, children.length === 1 && indent.length >= maxIndent ? indent : indent + below),
    ]
  })
}

function isPublished({ message }: Step): boolean {
  return message.axis === 'outbox' && message.state === 'succeeded'
}

function isUnreceived(step: Step, steps: readonly Step[]): boolean {
  const index = steps.indexOf(step)
  return (
    isPublished(step) && step.message.bytes !== undefined && !steps.some(({ parent }) => parent === index)
  )
}

/** A message that is unseen need not be lost. */
async function replayAdvice(
  { scope, storage }: Service,
  { message: { id } }: Step,
  searched: ReadonlyMap<string, Service>,
): Promise<string> {
  const topic = (await storage.outbox.get(id))?.message.topic
  const receiver = topic?.startsWith(receiverTopic) === true ? topic.slice(receiverTopic.length) : undefined
  if (receiver !== undefined && !searched.has(receiver))
    return `\n${id}: Its receiver ${plain(receiver)} was not searched. To search its database, add --with-config FILE.`
  const check =
    receiver === undefined
      ? 'For other databases, add --with-config FILE. Start the subscriber, with movedFrom if the stream was misspelt'
      : `Start ${plain(receiver)}`
  return `\n${id}: No searched service has received it. ${check}; if it is still missing:
  ${planLine('replay', undefined, { message: id, to: receiver, all: receiver === undefined }, scope)}`
}
