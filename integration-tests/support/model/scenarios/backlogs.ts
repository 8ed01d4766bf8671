import { mail, on, scenario, variantsOfFirst } from './scenario.ts'

const backlog = { on, backlog: 'scattered', tenants: true, priorities: true } as const

export const backlogs = [
  ...(['concurrency', 'rate', 'tenantConcurrency', 'tenantRate'] as const).map((limit) =>
    scenario(
      `a backlog keeps the limit ${limit}`,
      ['turns', /rate/iu.test(limit) ? 'rates' : 'concurrency'],
      { ...mail('plain'), limit, slots: 3, instances: 2 },
      [backlog],
    ),
  ),
  scenario(
    'a backlog keeps its priorities',
    ['turns', 'priorities'],
    { ...mail('plain'), limit: 'concurrency' },
    [backlog],
  ),
  ...variantsOfFirst(
    (['tenantConcurrency', 'concurrency', 'tenantRate'] as const).map((limit) =>
      scenario(
        `a backlog under the limit ${limit} keeps its priorities in a move`,
        ['effects'],
        { ...mail('plain'), limit },
        [backlog, { on, deploy: { move: 0, to: 'audit' } }, { on, rollout: 'finish' }],
      ),
    ),
  ),
  scenario('an urgent job does not wait for long keys', ['urgency'], mail('plain'), [
    { on, overload: 'bulk' },
  ]),
  scenario(
    'a key in a limited group does not wait for a backlog per message',
    ['seniority'],
    { ...mail('plain'), limit: 'concurrency' },
    [{ on, overload: 'steady' }],
  ),
]
