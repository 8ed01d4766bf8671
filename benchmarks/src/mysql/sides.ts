import type { Queue, Setting } from './side.ts'

interface Side {
  readonly label: string
  readonly database: 'MySQL' | 'PostgreSQL'
  /** Each loads its library on demand, so that a process has only its own. */
  readonly open: (setting: Setting) => Promise<Queue>
}

const handMade = (isTransactional: boolean) => async (setting: Setting) =>
  (await import('./hand-made-side.ts')).handMade(setting, isTransactional)
const liteBus =
  (isTransactional: boolean, options = {}) =>
  async (setting: Setting) =>
    (await import('./litebus-side.ts')).liteBus(setting, isTransactional, options)
const leaseOnWrite = { leaseOnWrite: true }

/** The cases of the MySQL benchmark, in the order of its table. */
export const sides: Readonly<Record<string, Side>> = {
  'hand-made': { label: 'Hand-made, plain', database: 'MySQL', open: handMade(false) },
  litebus: { label: 'LiteBus, plain', database: 'MySQL', open: liteBus(false) },
  'lease-on-write': {
    label: 'LiteBus with `leaseOnWrite`, plain',
    database: 'MySQL',
    open: liteBus(false, leaseOnWrite),
  },
  sidequest: {
    label: 'Sidequest, plain',
    database: 'MySQL',
    open: async (setting) => (await import('./sidequest-side.ts')).sidequest(setting),
  },
  postgres: { label: 'LiteBus on PostgreSQL, plain', database: 'PostgreSQL', open: liteBus(false) },
  'hand-made-transactional': { label: 'Hand-made, transactional', database: 'MySQL', open: handMade(true) },
  'litebus-transactional': { label: 'LiteBus, transactional', database: 'MySQL', open: liteBus(true) },
  'lease-on-write-transactional': {
    label: 'LiteBus with `leaseOnWrite`, transactional',
    database: 'MySQL',
    open: liteBus(true, leaseOnWrite),
  },
  'postgres-transactional': {
    label: 'LiteBus on PostgreSQL, transactional',
    database: 'PostgreSQL',
    open: liteBus(true),
  },
}
