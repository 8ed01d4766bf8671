import type { Stall } from '@litebus/operations'
import { offer } from '../actions/links.ts'
import { selectionUrl } from '../actions/selection.ts'
import { badge, button, buttons, card, empty, pager, partOf, table, urlOf, notice } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { problemsOf } from '../ui/problem-banner.ts'
import { withReadableTimes } from '../ui/words.ts'
import { refreshMs, slicePage, type View, type Visit } from '../visit.ts'
import { alarmLinks } from './acknowledge.ts'

/** The stalled work, and what else `doctor` finds. */
export async function stallsPage(visit: Visit): Promise<View> {
  const doctor = problemsOf(visit, visit, 0)
  const [stalls] = await Promise.all([visit.operations.stalls(), Promise.allSettled([doctor])])
  const { items, next } = slicePage(visit, stalls)
  // The text of a problem can change between two reads.
  const remedies = new Set(stalls.map(({ remedy }) => remedy))
  const checks = doctor.then((findings) => {
    const others = findings.filter(({ remedy }) => !remedies.has(remedy))
    return table(others, 'No other problems found.', {
      Check: ({ check, severity }) => badge(severity === 'error' ? 'bad' : 'warning', check),
      Problem: ({ problem }) => withReadableTimes(problem),
      Remedy: ({ remedy }) => remedy.split('\n').map((line) => tag('div', line)),
      Action: ({ alarm }) => alarm && alarmLinks(alarm, visit),
    })
  })
  return {
    heading: 'Problems',
    refreshMs: 6 * refreshMs,
    content: [
      card(
        'Work that needs help',
        stalls.length === 0 ? empty('Nothing is stalled.') : items.map((stall) => stallNotice(stall, visit)),
        pager(visit, next),
      ),
      card('Checks of the installation', await partOf('The checks', checks)),
    ],
  }
}

/** A stall with its remedy, and links to where that is applied. */
export function stallNotice(stall: Stall, visit: Visit): Content {
  return notice(
    stall.cause === 'paused' ? 'warning' : 'bad',
    tag('p', withReadableTimes(stall.problem)),
    tag('strong', stall.remedy),
    buttons(...nextSteps(stall, visit)),
  )
}

function nextSteps({ cause, message, encryptionKey, handlesOtherVersion }: Stall, visit: Visit): Content[] {
  if (message === undefined) return [button(urlOf('schedules'), 'Show schedules and timers')]
  const { axis, id, group, contractName: contract } = message
  return [
    button(urlOf('message', { axis, id }), 'Show the message'),
    button(selectionUrl('messages', { axis, group, contract }), 'Show all of its contract'),
    encryptionKey !== undefined &&
      button(selectionUrl('messages', { axis, encryptionKey }), 'Show all that need the key'),
    cause === 'blocked' &&
      message.orderingKey !== undefined &&
      button(urlOf('blocked-keys'), 'Show blocked keys'),
    cause === 'limited' &&
      button(selectionUrl('messages', { axis, group, state: 'leased' }), 'Show running messages'),
    ['paused', 'noWorker', 'noBroker', 'unclaimed'].includes(cause) &&
      button(urlOf('workers'), 'Show workers'),
    cause === 'running' && offer(visit, 'cancel', { axis, id }),
    cause === 'noHandler' && handlesOtherVersion !== true && offer(visit, 'unsubscribe', { contract, group }),
  ]
}
