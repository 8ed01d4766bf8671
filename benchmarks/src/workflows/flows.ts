/* The workflows of the benchmark, written once for both engines. */
import { setTimeout as delay } from 'node:timers/promises'

/** What a workflow can do. */
export interface Calls {
  readonly step: (name: string, work: () => unknown) => Promise<unknown>
  /** A step that inserts a row. LiteBus commits it with its checkpoint, and DBOS apart from it. */
  readonly insert: (name: string, n: number) => Promise<unknown>
  readonly child: (name: string, n: number) => Promise<unknown>
  readonly children: (numbers: readonly number[]) => Promise<unknown>
  readonly receive: () => Promise<unknown>
}

export const range = (length: number): number[] => Array.from({ length }, (_, n) => n)

/** The callers that wait for the step after a signal, by the number of their workflow. */
export const acknowledgements = new Map<number, () => void>()

const inTurn =
  (count: number, call: (calls: Calls, name: string, n: number) => Promise<unknown>) =>
  async (n: number, calls: Calls): Promise<void> => {
    for (const at of range(count)) await call(calls, `call ${String(at)}`, n * count + at)
  }

export const flows = {
  steps3: inTurn(3, ({ step }, name, n) => step(name, () => n)),
  slow3: inTurn(3, ({ step }, name, n) => step(name, () => delay(20, n))),
  inserts3: inTurn(3, ({ insert }, name, n) => insert(name, n)),
  children20: inTurn(20, ({ child }, name, n) => child(name, n)),
  children200: inTurn(200, ({ child }, name, n) => child(name, n)),
  parallel20: (n, { step }) => Promise.all(range(20).map((at) => step(`call ${String(at)}`, () => n + at))),
  fanout100: (_, { children }) => children(range(100)),
  async signal(n, { receive, step }) {
    await receive()
    await step('acknowledge', () => acknowledgements.get(n)?.())
  },
} satisfies Record<string, (n: number, calls: Calls) => Promise<unknown>>

export type Flow = keyof typeof flows

/** A workflow engine with default options, on a database of its own. */
export interface Engine {
  readonly name: string
  /** Starts a workflow, and resolves with its id. */
  start(flow: Flow, n: number): Promise<string>
  /** Starts a workflow, and waits for its result. */
  run(flow: Flow, n: number): Promise<void>
  /** Writes workflows of `steps3` in an open transaction, and returns the function that commits it. */
  enqueue(count: number): Promise<() => Promise<void>>
  signal(id: string): Promise<unknown>
  /** Resolves once all these workflows wait for their signal. */
  untilWaiting(ids: readonly string[]): Promise<void>
  /** Resolves once the ends of this many workflows since the last call are stored. */
  untilEnded(count: number): Promise<void>
  /** Empties the table of the inserts. */
  clear(): Promise<void>
}
