import { renderToString } from 'preact-render-to-string'
import { maySend } from '../actions/send.ts'
import { messageOf, statusOf } from '../http/errors.ts'
import { refreshMs, type View, type Visit } from '../visit.ts'
import { choiceButton, detail, hiddenField, notice, unavailable, urlOf } from './components.ts'
import { element, tag, type Content } from './elements.ts'
import { formatTimeOfDay } from './format.ts'
import { serviceScope } from './service-scope.ts'

interface Frame extends Visit {
  readonly title: string | undefined
  readonly section: string
}

/** The sections of the navigation, by their groups. */
const navigation = {
  Status: { overview: 'Overview', stalls: 'Problems' },
  Work: {
    workflows: 'Workflows',
    messages: 'Messages',
    sagas: 'Sagas',
    schedules: 'Schedules',
    send: 'New job',
  },
  Recovery: { 'dead-letters': 'Dead letters', 'blocked-keys': 'Blocked keys', replays: 'Replays' },
  Capacity: { groups: 'Groups', workers: 'Workers' },
  Records: { history: 'History', audit: 'Audit' },
}

/** Renders a page with its navigation. */
export function renderDocument(view: View, frame: Frame): string {
  const now = new Date(frame.now)
  const head = tag(
    'head',
    element('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' }),
    tag('title', [view.heading, frame.name, frame.title ?? 'LiteBus'].filter(Boolean).join(' · ')),
    element('link', { rel: 'icon', href: '?asset=icon' }),
    element('link', { rel: 'stylesheet', href: '?asset=styles' }),
    element('script', { defer: true, src: '?asset=script' }),
  )
  const body = tag(
    'body',
    element('a.skip.button', { href: '#content' }, 'Skip to content'),
    header(view, frame),
    element('div.notice.warning', { id: 'stale', role: 'status' }),
    element(
      'main',
      { id: 'content', 'data-refresh-ms': view.refreshMs },
      tag(
        'div.heading',
        tag('h1', view.heading),
        view.status,
        element('small', { 'data-at': now.toISOString() }, `as of ${formatTimeOfDay(now)} UTC`),
        tag('div.tools', view.tools),
      ),
      view.content,
    ),
  )
  return `<!doctype html>${renderToString(element('html', { lang: 'en' }, head, serviceScope(frame.name, body)))}`
}

function header(view: View, frame: Frame): Content {
  const { title, access, section, name } = frame
  const logo = element('img', { src: '?asset=icon', alt: '', width: 26, height: 26 })
  const groups = Object.entries(navigation).map(([group, sections]) =>
    element(
      'div',
      { role: 'group', 'aria-label': group },
      element('small', { 'aria-hidden': 'true' }, group),
      Object.entries(sections)
        .filter(([page]) => page !== 'send' || maySend(frame))
        .map(([page, label]) =>
          element(
            'a',
            { href: urlOf(page), 'aria-current': page === (view.section ?? section) ? 'page' : undefined },
            label,
          ),
        ),
    ),
  )
  return tag(
    'header',
    element(
      'a.brand',
      { href: urlOf('overview') },
      logo,
      tag('span', tag('strong', 'LiteBus'), detail(title)),
    ),
    element(
      'form',
      { role: 'search' },
      hiddenField('page', 'search'),
      element('input', {
        type: 'search',
        name: 'q',
        value: view.search,
        placeholder: 'Go to an id or key',
        'aria-label': 'Message id, key or correlation id',
      }),
    ),
    name !== undefined && serviceLinks(frame),
    tag('nav', groups),
    tag(
      'div.session',
      tag('label.live', element('input', { type: 'checkbox', id: 'live', checked: true }), 'Auto-refresh'),
      tag('label.zone', element('input', { type: 'checkbox', id: 'local-time' }), 'Local time'),
      view.offersPayloads === true &&
        tag('label.zone', element('input', { type: 'checkbox', id: 'show-payloads' }), 'Show payloads'),
      detail(access.actor),
    ),
  )
}

function serviceLinks({ services, name, section }: Frame): Content {
  return tag(
    'div.buttons',
    choiceButton(urlOf('services'), section === 'services', 'All services'),
    services.map((one) =>
      choiceButton(
        urlOf('overview', { service: one.name }),
        one.name === name && section !== 'services',
        one.name,
      ),
    ),
  )
}

/** The page for an error. While the storage is unavailable, it keeps trying. */
export function errorView(error: unknown): View {
  const status = statusOf(error)
  if (status === 503)
    return { heading: 'Storage unavailable', refreshMs, content: unavailable('This page', error) }
  return {
    heading: status === 404 ? 'Not found' : 'Request refused',
    content: notice('warning', messageOf(error)),
  }
}
