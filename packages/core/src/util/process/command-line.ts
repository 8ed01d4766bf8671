/* What `@litebus/cli` tells the buses that a module of the application creates. They can come from another copy of the packages. */
import { processWide } from './process-wide.ts'

/** Set once the CLI loads a module. The logger of an application may write to standard output, where the CLI prints its result. */
export const commandLine: { isRunning: boolean } = processWide('commandLine', () => ({ isRunning: false }))

/** A run of `litebus check-workflows`. A bus that is created during such a run never does any work. */
export interface CheckCommand {
  /** Called if the module calls `bus.run`, whose promise then never settles. */
  readonly onRun: () => void
  /** Called for each send, timer or signal of the module, which the bus drops. */
  readonly onDrop: () => void
}

/** Has the run of `litebus check-workflows` that is in progress, if any. */
export const checkCommand: { current: CheckCommand | undefined } = processWide('checkCommand', () => ({
  current: undefined,
}))
