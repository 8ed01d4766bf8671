import { definedOptions, sagaStatuses } from '@litebus/core/internal'
import type { SagaCriteria, SagaSummary } from '@litebus/operations'
import { offer } from '../actions/links.ts'
import { readSelection } from '../actions/selection.ts'
import { HttpError } from '../http/errors.ts'
import {
  badge,
  card,
  choices,
  detail,
  empty,
  facts,
  link,
  notice,
  pagedTable,
  relativeTime,
  table,
  urlOf,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { filterBar } from '../ui/filters.ts'
import { messageLink, messageTable, searchLink } from '../ui/messages.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'
import { bodyCard } from './payload.ts'
import { timerTable } from './schedules.ts'

const statuses = {
  running: ['info', 'Running'],
  waiting: ['warning', 'Waiting for its start'],
  completed: ['good', 'Completed'],
  aborted: ['bad', 'Aborted'],
} as const

const statusBadge = ({ status, isStuck }: SagaSummary): Content =>
  isStuck === true && status === 'running'
    ? badge('bad', 'Stuck')
    : badge(statuses[status][0], statuses[status][1])

export async function sagasPage(visit: Visit): Promise<View> {
  const { query } = visit
  const key = query.get('q')?.trim() ? String(query.get('q')) : undefined
  const { tenant, encryptionKey } = readSelection(query)
  const status =
    sagaStatuses.find((one) => one === query.get('status')) ??
    ((key ?? encryptionKey) === undefined ? 'running' : undefined)
  const show = query.get('show') === 'stuck' ? 'stuck' : 'all'
  const search = (wanted: string | undefined) =>
    visit.operations.sagas({
      ...requestedPage(visit),
      ...definedOptions<SagaCriteria>({ key: wanted, tenant, encryptionKey, status }),
      stuck: show === 'stuck',
    })
  // A key may end with a space, so a pasted one is trimmed only if it matches nothing as it is.
  const exact = await search(key)
  const page = exact.items.length > 0 || key === key?.trim() ? exact : await search(key?.trim())
  return {
    heading: 'Sagas',
    refreshMs,
    tools: [
      choices(visit, 'status', status, sagaStatuses, (one) => statuses[one][1]),
      choices(visit, 'show', show, ['all', 'stuck'], (one) =>
        one === 'all' ? 'Stuck or not' : 'Only stuck',
      ),
    ],
    content: card(
      'Instances',
      filterBar(visit, ['q', 'tenant', 'encryption-key']),
      pagedTable(visit, page, 'No instance matches.', {
        Key: (one) =>
          link(urlOf('saga', { saga: one.saga, key: one.key, tenant: one.tenant }), tag('code', one.key)),
        Saga: ({ saga }) => saga,
        Tenant: (one) => one.tenant,
        Partition: ({ partition }) => partition,
        Status: statusBadge,
        'Pending jobs': ({ pendingJobs }) => pendingJobs,
        'Last step': ({ steps }) => [steps.at(-1)?.name, detail(relativeTime(steps.at(-1)?.at, visit))],
      }),
    ),
  }
}

export async function sagaPage(visit: Visit): Promise<View> {
  const { saga = '', key = '', tenant } = Object.fromEntries(visit.query)
  const selection = { saga, key, tenant }
  const instance = await visit.operations.saga(selection)
  if (instance === undefined)
    throw new HttpError(404, 'This instance does not exist. Retention may have deleted it.')
  const maySeeState = visit.access.permissions.includes('payloads')
  const state = maySeeState ? await visit.operations.sagaState(selection) : undefined
  return {
    heading: `Saga ${saga}`,
    section: 'sagas',
    refreshMs,
    tools: instance.status === 'running' && offer(visit, 'endSaga', selection),
    content: [
      instance.isStuck === true &&
        notice('warning', 'It is stuck: a message for it is a dead letter, or job reports will not come.'),
      card(
        'Instance',
        facts({
          Key: searchLink(key),
          Tenant: instance.tenant,
          Partition: instance.partition,
          Status: statusBadge(instance),
          Version: String(instance.version),
          'Correlation id': searchLink(instance.correlationId),
          'Pending jobs': String(instance.pendingJobs),
        }),
      ),
      card('Dead letters', messageTable(visit, instance.deadLetters, 'None has its key.')),
      card('Unfinished messages and jobs', messageTable(visit, instance.awaits, 'None.')),
      state === undefined
        ? card(
            'State',
            empty(maySeeState ? 'It has no state.' : 'Its state needs the permission for payloads.'),
          )
        : bodyCard('State', state),
      card(
        'Timeouts',
        timerTable(
          visit,
          instance.timeouts.flatMap(({ timer }) => timer ?? []),
          'No pending timers.',
        ),
        instance.timeouts.map(
          ({ name, timer }) =>
            timer === undefined &&
            notice('warning', `The timer of ${name} has fired or was deleted, but its step has not run.`),
        ),
      ),
      card(
        'Latest steps',
        table(instance.steps, 'No steps.', {
          Step: ({ name, messageId }) => messageLink({ axis: 'inbox', id: messageId, contractName: name }),
          Time: ({ at }) => relativeTime(at, visit),
        }),
      ),
    ],
  }
}
