/** Ends a step. Its message becomes a dead letter, and nothing that the step has written remains. */
export class Refusal extends Error {
  readonly code: string
  /** Whether another release may be able to handle the message, so that it waits first. */
  readonly needsOtherRelease: boolean

  constructor(
    code: string,
    reason: string,
    { needsOtherRelease = false }: { readonly needsOtherRelease?: boolean } = {},
  ) {
    super(reason)
    this.code = code
    this.needsOtherRelease = needsOtherRelease
  }
}
