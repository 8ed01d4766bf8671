import type { Queue, Setting } from './side.ts'

interface Side {
  readonly label: string
  readonly database: 'MySQL' | 'PostgreSQL'
  /** Each loads its library on demand, so that a process has only its own. */
  readonly open: (setting: Setting) => Promise<Queue>
}

const handMade = (isTransactional: boolean) => async (setting: Setting) =>
  (await import('./hand-made-side.ts')).handMade(setting, isTransactional)
const liteBus = (isTransactional: boolean) => async (setting: Setting) =>
  (await import('./litebus-side.ts')).liteBus(setting, isTransactional)

/** The cases of the MySQL benchmark, in the order of its table. */
export const sides: Readonly<Record<string, Side>> = {
  'hand-made': { label: 'Hand-made, plain', database: 'MySQL', open: handMade(false) },
  litebus: { label: 'LiteBus, plain', database: 'MySQL', open: liteBus(false) },
  sidequest: {
    label: 'Sidequest, plain',
    database: 'MySQL',
    open: async (setting) => (await import('./sidequest-side.ts')).sidequest(setting),
  },
  postgres: { label: 'LiteBus on PostgreSQL, plain', database: 'PostgreSQL', open: liteBus(false) },
  'hand-made-transactional': { label: 'Hand-made, transactional', database: 'MySQL', open: handMade(true) },
  'litebus-transactional': { label: 'LiteBus, transactional', database: 'MySQL', open: liteBus(true) },
  'postgres-transactional': {
    label: 'LiteBus on PostgreSQL, transactional',
    database: 'PostgreSQL',
    open: liteBus(true),
  },
}
