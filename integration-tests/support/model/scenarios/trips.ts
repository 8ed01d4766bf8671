import type { Command } from '../history.ts'
import { drain, on, scenario, times, variantsOfFirst, wait } from './scenario.ts'

const all = (['smooth', 'bumpy', 'stranded'] as const).map((trip): Command => ({ on, trip }))
const surveys = (['plain', 'holdKey', 'plain'] as const).map((survey, n): Command => ({ on: n, survey }))
const deploy = { on, deploy: { dropMovedFrom: true } } as const
const finish = { on, rollout: 'finish' } as const
const judges = ['stepsOnce', 'stepWaits', 'stepOutput'] as const
const service = { trips: true } as const

/** The children of these trips end at once. */
export const quickTrips = scenario(
  'parents wait in their slots for quick children',
  ['stepsOnce', 'localWakeUps'],
  service,
  times(12, { on, trip: 'bumpy' }),
)

export const trips = [
  quickTrips,
  scenario(
    'jobs resume in releases that add, reorder and remove steps, and after a rollback',
    judges,
    service,
    [...[1, 2, 3].flatMap(() => [...all, wait(1000), deploy, ...all, finish]), { on, rollout: 'rollBack' }],
    { broker: 'none', keys: 1 },
  ),
  ...variantsOfFirst(
    [8, 5, 6, 7, 9, 10, 12].map((crashAfterCalls) =>
      scenario(`jobs resume after a crash at call ${String(crashAfterCalls)}`, judges, service, [
        { on, crashAfterCalls },
        ...all,
      ]),
    ),
  ),
  scenario('a frozen run stores no step after another has taken over', judges, { ...service, instances: 2 }, [
    ...[0, 1].map((instance): Command => ({ on: instance, lag: 'saveInTransaction', ms: 2000 })),
    ...all,
    wait(1500),
    { on, freezeMs: 70_000 },
    wait(80_000),
  ]),
  scenario('the steps of many jobs keep to their rate', ['stepRates', 'stepOutput'], service, [
    ...all,
    ...all,
  ]),
  scenario(
    'limited steps keep to their slots and holds while an operator changes the limits',
    ['stepSlots', 'stepHolds', 'stepTurns'],
    { ...service, instances: 2 },
    [
      ...surveys,
      { on, survey: 'holdGroup' },
      wait(4000),
      { on, survey: 'lower' },
      ...surveys,
      wait(20_000),
      { on, survey: 'reset' },
      ...surveys,
    ],
  ),
  ...variantsOfFirst(
    [14, 8, 11, 20, 30].map((crashAfterCalls) =>
      scenario(
        `limited steps go on after a crash at call ${String(crashAfterCalls)}`,
        ['stepTurns'],
        { ...service, instances: 2 },
        [{ on, crashAfterCalls }, ...surveys],
      ),
    ),
  ),
  scenario('a step under a catch outlasts a stop and a lost storage', ['interruptedSteps'], service, [
    { on, trip: 'abroad' },
    wait(5000),
    { on, restart: true },
    wait(60_000),
    drain,
  ]),
  scenario('a cancelled parent takes its children with it', ['cancelledParents'], service, [
    { on, trip: 'smooth' },
    wait(25_000),
    { on, trip: 'cancel' },
  ]),
]
