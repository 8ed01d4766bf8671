import type { EncryptionOptions } from '@litebus/core'
import type { SendDrafts } from './send-drafts.ts'

/**
 * What the LiteBus packages need from a bus, in addition to its public members. The injectable bus of NestJS forwards it.
 * The type parameters stand for types of `@litebus/bus`, which this package cannot import.
 */
export interface BusInternals<TCheck = unknown, TPlan = unknown> {
  /**
   * Implements `checkWorkflows`. Because the bus brings this function, the check always uses the engine that would run
   * the workflows, even if the CLI has another copy of `@litebus/bus`.
   */
  readonly checkWorkflows: TCheck
  /** Tells the tools of an operator which rows `send` would write. */
  readonly sendDrafts: () => Promise<SendDrafts>
  /** Returns the option `encryption`. */
  readonly encryption: () => EncryptionOptions | undefined
  /**
   * Returns the plan, but only to the copy of `@litebus/bus` that has created the bus: another copy would not recognize
   * the values in the plan, such as the default serializer. `copy` identifies the caller's copy. Absent in NestJS, which
   * creates its bus later.
   */
  readonly planFor?: (copy: symbol) => TPlan | undefined
}

/** The key under which a bus has its {@link BusInternals}. A spread copy of the bus keeps them. */
export const busInternalsKey: unique symbol = Symbol.for('litebus.busInternals')

/** Returns the internals of a bus, or undefined for any other value, such as a fake that an application has written. */
export function internalsOf<TCheck = unknown, TPlan = unknown>(
  bus: unknown,
): BusInternals<TCheck, TPlan> | undefined {
  return (Object(bus) as { readonly [busInternalsKey]?: BusInternals<TCheck, TPlan> })[busInternalsKey]
}
