/* What the packages know about one attempt of a handler or step, besides the public members of its context. */
import type { HandlerContext, HandlerIdentity } from '../api/handlers/handler-context.ts'
import type { StepHost } from '../api/jobs/step-attempts.ts'
import type { MessageMetadata, StoredMessage } from '../api/messages/new-message.ts'
import { earlierExecutionOf, SharedMembers } from '../compat/index.ts'
import type { DataKey } from '../engine-kit/encryption/data-key.ts'
import type { Lease } from '../ports/lease.ts'
import type { RerunTerms } from '../ports/rerun-store.ts'

/** One attempt of a handler or step. A member is undefined if it does not apply, as `lease` outside an inbox. */
export interface Execution {
  /** The lease of the message. The handler of a job leaves its result there. */
  readonly lease?: Lease | undefined
  /** The message as it is stored. */
  readonly message?: StoredMessage | undefined
  /** What the inbox processor offers to a handler with steps. */
  readonly stepHost?: (() => StepHost) | undefined
  /** The encryption key of the message. Unlike the current key, it is the same in all attempts. */
  key?: DataKey | undefined
  /** The saga instance and the saga requests that its sends inherit. */
  sagaCause?: SagaCause | undefined
  /** Limits its sends, if an operator has made it run again. */
  rerun?: RerunScope | undefined
  /** The failed steps of a resumable handler. They can run again, so a `cancel` or `postpone` also applies to their timer calls. */
  failedSteps?: (() => HandlerIdentity[]) | undefined
  /** Stores the progress of a job, given as JSON text. It skips a text that is too large, with a warning. */
  writeProgress?: ((text: string) => void) | undefined
  /** Runs a workflow on the stored steps of the message. The bus sets it, and defines the type of `workflow`. */
  runWorkflow?: ((context: never, workflow: never) => Promise<unknown>) | undefined
  /** Set once the work of a step has started. */
  step?: StartedStep | undefined
}

/** The saga metadata of a message. */
export type SagaCause = {
  readonly [Name in 'sagaInstance' | 'sagaRequests']?: MessageMetadata[Name] | undefined
}

/** One attempt of a rerun that sends only some contracts. */
export interface RerunScope extends Omit<RerunTerms, 'withheld'> {
  /** The row of the copy. */
  readonly id: string
  /** The id of the rerun. */
  readonly rerunId: string
  /** What the last attempt of each handler or step has withheld, by contract. */
  readonly withheld: Map<string, { readonly sent: object; readonly counts: Map<string, number> }>
  /** False once the handler or step has returned. */
  isRunning: boolean
}

/** A step whose work has started. */
export interface StartedStep {
  /** Identifies the bus that runs it. */
  readonly bus: object
  /** The context of its handler. */
  readonly handler: HandlerContext
  /** Its own context. */
  readonly context: HandlerContext
  /** Whether it sends child jobs. */
  readonly sendsChildren: boolean
  /** Whether the sends on the bus itself count as its own. */
  readonly hasBusSends: boolean
  /** False once its work has returned. */
  isRunning: boolean
}

/** A context, or a copy of one. */
type Executing = Pick<HandlerIdentity, 'sent'>

/** The record is a property of `sent`, which is new for each attempt and which all copies of a context share. */
const executionKey = Symbol.for('litebus.execution')

/** Creates the record of a new context. */
export function startExecution({ sent }: Executing, members: Execution): Execution {
  const execution = Object.assign(new SharedMembers(sent), members)
  Object.defineProperty(sent, executionKey, { value: execution, configurable: true })
  return execution
}

/** The record of a context. It also reads a context that an application or an earlier package has created. */
export function executionOf(context: Executing): Execution {
  const { [executionKey]: own } = Object(context.sent) as {
    readonly [executionKey]?: SharedMembers & Execution
  }
  return own?.isOf(context.sent) === true ? own : earlierExecutionOf(context)
}
