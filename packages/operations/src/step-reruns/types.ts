import type { WorkCount } from '@litebus/core/adapter'
import type { MessageSelection } from '../service-types.ts'

/** Selects workflows in any state, and says how they run again. `handledFrom` and `handledBefore` apply to the step. */
export interface StepRerunRequest extends MessageSelection {
  /** The first step that runs again. So do those that began after its end. */
  readonly fromStep: string
  /** The later steps that stay as they are, with their values, times, signals and children. @defaultValue none */
  readonly keepSteps?: readonly string[] | undefined
  /** Keeps all later steps. @defaultValue false */
  readonly alone?: boolean | undefined
  /**
   * The contracts that steps which had finished send again, as messages, timers or child jobs. With `renew`, it is required if the
   * workflows have sent anything. @defaultValue none
   */
  readonly sends?: readonly string[] | undefined
  /**
   * The repeated steps that start afresh. Such a step gets a new `stepId`, so that a provider sees a new request. If it is a `receive`,
   * it discards its signal, and waits for a new one. @defaultValue none
   */
  readonly renew?: readonly string[] | undefined
  /** Includes the workflows in which an earlier rerun has repeated the step, and renewed those in `renew`. @defaultValue false */
  readonly again?: boolean | undefined
  /** Includes a finished workflow although its group and ordering key have a newer message. @defaultValue false */
  readonly overtaken?: boolean | undefined
}

/** A step in the plan of a rerun, with the number of workflows that have it. */
export interface PlannedStep extends WorkCount {
  /** What it does. */
  readonly kind: 'step' | 'sleep' | 'signal' | 'children'
  /** `rereads`: it waits for its former children. `undecided`: it has children, and needs `keepSteps` or `sends`. */
  readonly fate: 'repeats' | 'stays' | 'rereads' | 'undecided'
}
